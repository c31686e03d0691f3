// Package compat tests the work tree against real releases: their stored data, their members, their clients and their programs.
package compat
