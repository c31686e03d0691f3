// Package admin is the client of a member's admin API.
//
// To operate a cluster from another Go program, make a [Client] with the address that a member has as node.Config.Admin.
// [Client.Status] shows the cluster, [Client.Controls] moves units, and [Client.Specifications] applies changes. Test errors with
// errors.Is against the sentinels here.
//
// docs/reference/api.md describes every call, and docs/operate/security.md who may make it. For other languages, the folder proto has the
// definition. Fields are added to it, and never renamed or given another meaning.
//
// A refusal has a [Code], which is the same word in Go, in JSON and in the exit status of the command line. The Client turns it back into the
// sentinel error, so errors.Is works across the wire.
//
// A nil error from Client.Switchover means the order is committed, not that it has been carried out;
// Status shows how far it got. A nil error from Client.TransferLeadership means that the change was made, and confirmed
// by a majority. A request never waits longer than RequestTimeout, streams excepted: these are bounded in number, and are
// cut when their reader takes nothing for half a minute.
package admin
