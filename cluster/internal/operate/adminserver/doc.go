// Package adminserver answers a member's admin API. It bounds what callers may use, and decides who may call. Package node starts it.
//
//	gendac, Go --admin.Client--> \
//	curl, others ----------------> gendac.admin.v1 --Server--> Backend (node), its dictionary (gdict), its groups (genleader)
//	balancers ---GET-------------> /active/UNIT, /standby/UNIT, /livez, /readyz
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
package adminserver
