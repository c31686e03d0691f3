// Package consul discovers members through a Consul agent. Give its [Discovery] to a member, with the name of your cluster:
//
//	cfg.Discovery = consul.Discovery("127.0.0.1:8500", consul.WithCluster(cfg.Spec.Cluster))
//
// [Publisher] also shows the members' roles in Consul, as services.
//
// The cluster is one Consul service; every member registers an instance of it with a TTL check, refreshes the check
// three times per TTL and watches the service with blocking queries.
//
//	             +-- heartbeat: refresh the check --- unknown check? register again at once --+
//	Join --> ----+                                                                      +--> Leave: deregister
//	             +-- watch: blocking query --> what is known --> View -------------------+
//
// What a loss of Consul means here, and what it does not:
//
//   - Consul cannot be reached: the view turns Unreachable and keeps the last members. It never means that everybody left.
//   - An answer is incomplete or not Consul's (a token that may not read everything, no leader, a page of something
//     else): the same. The members that such an answer lists are taken over. An answer that lacks this member, which is
//     registered there, removes nobody either.
//   - Consul refuses to register this member or to refresh its check: View.Err says so until it succeeds. Once the answers
//     do not list this member any more, the view is Unreachable.
//   - Consul comes back having forgotten everything: every member registers itself again, within one heartbeat. Until the
//     grace period is over, members that are missing from Consul's answers stay listed with Health Unknown.
//   - A member's check is critical: it stays listed as Critical. Its agent removes it after a minute (WithForget);
//     should it wake up later, it finds its check unknown and registers again.
//   - A machine dies together with its agent: its members stay listed until Consul drops the node, by default after 72 hours, or
//     until "consul force-leave NODE".
//   - Another live process holds our name: Join fails with a *member.ConflictError. If another process takes the name
//     later, this session stops announcing itself until the name is free again, and View.Err says so.
//
// Promised: after Join the session survives any outage of the agent and needs no help to come back. Not promised: a view
// may be old, by Consul's own delay, and by up to one query's wait if a connection is cut silently. After each answer a member pauses, so
// that many members do not overload Consul: for 20 ms in a small cluster, 0.9 s with 30 members, and 2 s at most.
//
// A member is found by its metadata (member, incarnation); other instances of the same service are ignored, and so are
// services whose names differ from the cluster's in case only, which Consul takes for the same.
//
// Token, TLS, datacenter and namespace are options. Settings without an option come from Consul's own variables
// (CONSUL_HTTP_TOKEN_FILE, CONSUL_HTTP_TOKEN, CONSUL_CACERT and so on). With ACLs the token needs service:write for the
// cluster's name and node:read for all nodes. A cluster without named members also needs key:write for
// gendac/CLUSTER/founder: see member.Arbiter. A member that takes its address from the agent needs agent:read.
package consul
