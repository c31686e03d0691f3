// Package compat tests the work tree against real releases: the stored data of each, and the members of the latest.
package compat
