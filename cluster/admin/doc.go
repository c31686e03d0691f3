// Package admin is the client and the server of a member's admin API.
//
// To operate a cluster from another Go program, make a [Client] with the address that a member has as node.Config.Admin.
// [Client.Status] shows the cluster, [Client.Controls] moves units, and [Client.Specifications] applies changes. Test errors with
// errors.Is against the sentinels here. Package node starts the server.
//
//	gendac, Go --Client--> \
//	curl, others ----------> gendac.admin.v1 --Server--> Backend (node), its dictionary (gdict), its groups (genleader)
//	balancers ---GET-------> /active/UNIT, /standby/UNIT, /livez, /readyz
//
// The definition is in adminv1, and docs/reference/api.md describes every call. This package adds Go types to it, bounds what callers may use, and
// decides who may call. Fields are added to the definition and never renamed or given another meaning.
//
// A refusal has a Code, which is the same word in Go, in JSON and in the exit status of the command line. The Client turns it back into the
// sentinel error, so errors.Is works across the wire.
//
// The API listens on a loopback address, on a Unix socket, or with TLS on any address (Secured). Whoever comes by TLS has a token, or a certificate
// that says what it allows. On loopback, every process of the machine may give orders, unless the member wants tokens (WantTokens). A request
// must name a loopback host, one of the member's certificate, or a configured one (Hosts), and one that changes something must not come from a
// page of another site, so that no browser gives orders for a web site. A
// Unix socket is for the user of the member and root, and for a group if one is given (SocketGroup): the file's mode says so,
// and on Linux the kernel's word about the peer is checked too. Further groups can have less than everything (SocketAccess).
//
// Every call that could change something is told to the member's Audit once it is answered, with who made it and what came of it: also if it
// was refused before it got anywhere. An interceptor does so for all procedures that the definition does not declare to be without side effects.
//
// The resources that callers can use are bounded: 64 connections, or an eighth of the descriptors that the process may
// have, at each address; 8 MiB for a body, and 16 MiB for the bodies of all requests under way; 1024 entries in a batch, counted while
// they are decoded; 32 streams. A new connection takes the place of one that has no request under way.
//
// It promises that a nil error from Client.Switchover means the order is committed, not that it has been carried out;
// Status shows how far it got. A nil error from Client.TransferLeadership means that the change was made, and confirmed
// by a majority. A request never waits longer than RequestTimeout, streams excepted: these are bounded in number, and are
// cut when their reader takes nothing for half a minute.
package admin
