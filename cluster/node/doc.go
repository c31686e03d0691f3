// Package node runs one member of a cluster inside your program.
//
// Call [Start] with a specification and the constructors of your applications, and [Node.Stop] before the program exits. [Node.Active]
// reaches an application on whatever member it is active, [Node.Dict] is the replicated dictionary, and [Node.Control] moves units and
// changes the specification.
//
// A member is an actor system with hardened remoting, the members' group with its
// dictionary, leader and agent, discovery and the admin API, under one supervisor.
//
//	discovery --addresses--> remoting <--frames--> group (genleader) --> dictionary (gdict)
//	                                                 |                        |
//	                                              members, lease         orders, reports
//	                                                 v                        v
//	                                     leader                        agent --> instances (appctrl, app)
//
// If the group, the leader or the agent ends, the whole member ends: Done is closed, and Err says why. The program, or its service
// manager, then starts the member again.
package node
