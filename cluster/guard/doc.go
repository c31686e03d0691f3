// Package guard prepares a program for its guard. The guard is a second process of the same program, which a member starts beside itself on
// Linux. It tells the other members as soon as nothing of the member runs any more, so that they need not wait for its lease.
//
// Package main, and packages that import this one, are never initialized in the guard. Go may initialize any other package of the program
// first. So if a package's init function must not run in the guard, give that package a blank import of this one, or set
// node.Config.GuardProgram.
//
// A program that is process 1 of a container calls [Init].
package guard

import _ "github.com/gendac/gendac/cluster/internal/control/memberguard" // its init function turns the process into the guard
