// Package hook passes private functions of package gdict to package dicthost, which offers them to a member.
package hook

// Table has those functions as its methods. Package gdict sets it when it is initialized. Its type cannot be named here, because the
// methods have gdict's types, and gdict imports this package.
var Table any

// A Part is the keys that begin with Prefix. With Containing, it is only those of them whose value has had that text.
type Part struct{ Prefix, Containing string }

// A Request is a write on its way from a program that is no member of the group: what the Caller of its dictionary was given.
type Request interface {
	// String names the operation and its key, without values.
	String() string
	// Renews reports whether the request only renews a lease.
	Renews() bool
	// Changes reports whether the request may change a key that begins with prefix.
	Changes(prefix string) bool
}
