package remoting

import "github.com/gendac/gendac/cluster/model"

// A Peer is one process of a member.
//
// Deprecated: Use model.Member.
type Peer = model.Member
