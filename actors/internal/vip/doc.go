// Package vip gives an interface of this machine an address that moves between machines, tells the neighbours, and takes it away again.
//
// The kernel is told for how long the address is good. So it takes the address away by itself if nobody is left to do that.
package vip
