// Package grainmove tests the move of a grain service beside Proto.Actor's cluster, which leaves goroutines behind and so needs a test
// program of its own.
package grainmove
