// Package procguard is not for users: it is the guard process of package osproc, and what that process and its member tell each other.
//
// [Main] is the guard. Package osproc starts it, writes lines to it, and reads its answers. The other functions are for whoever looks
// after the guards of a member that has ended: see [Ledger], [PendingStops] and [Survivors].
//
// A guard that was detached in maintenance runs as long as its command, through any number of upgrades of its member. So its arguments,
// lines, sockets and files are a stored format: a member has to adopt a guard of any release.
package procguard

import "errors"

// ErrUnsupported is osproc.ErrUnsupported.
var ErrUnsupported = errors.New("osproc: OS processes as applications need Linux")
