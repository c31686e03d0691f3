// Package remoting is not for users: it carries envelopes between the named members of one cluster, and reports which members are linked.
//
// On the wire it is gRPC streams with the messages of internal/wire, which do not depend on the version of protoactor. Both
// ends of the stream are ours. A reader lets nothing but our one envelope type reach our one shell, where
// protoactor's would look up, spawn, stop and panic as a stranger asks; a writer has a bounded queue, never sleeps, and
// tells exactly when its connection ended, where protoactor's retries for seconds and may announce the end of its
// successor. Above them is one link per peer, a small pure state machine in core.go:
//
//	        named      dial accepted        hello that has seen ours        connection lost
//	Down ----------> Dialling ----------> Greeting ------------------> Up ------------------> Checking
//	 ^  <--- refused ---+   <--- silence -----+                        ^  <----- pong ----------+
//	 +-------------------- LinkDown: refused, silent, bye, newer incarnation -------------------+
//
// Dialling is a bare TCP connect; only when that succeeds does a writer exist, so nothing queues for a dead peer. A link is Up at both ends or at neither: each side numbers its
// sessions, a hello carries the sender's number and the number it has seen of the receiver, and a link is Up once a hello
// has seen the current one. A lost connection is re-dialled at once. A refused dial means that nobody listens there any
// more, so death of a process costs milliseconds; an accepted dial followed by a pong means that only a connection died,
// and nobody is told.
//
// A link has up to two connections in each direction. The main one carries hellos, goodbyes and what is given to Send. The control connection
// (control.go) carries what is given to SendControl, and a copy of each ping and pong. It is made when it is first needed, and only to a
// peer whose hello offers it. Runs of frames (outbox.go), which carry many calls and messages of actors in one envelope, need an offer too.
//
// With Config.OnDemand, the links to some peers are made at their first use and end when they are idle: see demand.go.
//
// Promised: handlers and link events are called one after the other. Nothing from a peer is handled
// before its LinkUp, nor after its LinkDown until the next LinkUp. Messages of one Send-ing goroutine to one peer are
// handled in the order sent. No bytes that a stranger writes to the port end the process or its links.
//
// A connection is a stranger's until a link reads from it, and until then it may cost little (porch.go): 64 KiB are read from it,
// on one stream, and it ends after 10 s. The number of such connections is bounded for each address and in all. A hello ends no
// session and takes no name before its sender has shown, by repeating the session of our own hello, that it receives what is sent
// to its address. Only an answer to a hello that went where discovery says that the peer is can be a refusal or the word that
// another process has our name. With certificates, a connection speaks for the members that its certificate names (keyring.go). With a
// secret it speaks for any. Both ends learn why a connection is refused (refusal.go).
//
// A process that has no link, because it does not know the cluster yet, can put a question to a member (ask.go): one envelope, answered in
// pieces on the same connection, which stays a stranger's. It makes no link, and takes no name from the process that has it.
//
// Not promised: a message accepted by Send may be lost, even without a LinkDown if only a connection was replaced, so
// requests need deadlines. A silent peer is noticed after up to 13 s, by keepalive; send heartbeats if you need to know
// earlier. Without certificates, a secret or Config.OwnUser the network is trusted: any process that reaches the port
// can speak in a member's name.
package remoting
