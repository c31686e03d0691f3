package record

import "github.com/gendac/gendac/cluster/model"

// A MemberStatus is a member incarnation and what is known about it.
type MemberStatus struct {
	Member model.Member      `json:"member"`
	State  model.MemberState `json:"state"`
}
