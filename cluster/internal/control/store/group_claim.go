package store

import (
	"strings"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// A GroupClaim says that a user's Raft group may exist, and who votes in it. The claims are the cluster's list of those groups.
type GroupClaim struct {
	Group  string       `json:"-"`
	Voters []string     `json:"voters"`         // at first the founder; none once the group is known to be gone
	Kept   bool         `json:"kept,omitempty"` // the writer has the group in a storage
	Writer model.Member `json:"writer,omitzero"`

	Rev uint64 `json:"-"` // of its last change; zero: there is no claim

	OwnCandidates bool `json:"own_candidates,omitempty"` // the program has named them
	Retired       bool `json:"retired,omitempty"`        // by an operator
}

// Record stores the claim, if it still has its revision.
func (c GroupClaim) Record() Record {
	return Record{Key: founderKeys + c.Group, Value: encode(c), Guarded: true, Rev: c.Rev}
}

// EndsWith reports whether the group's only vote is in the memory of that process.
func (c GroupClaim) EndsWith(process model.Member) bool {
	return !c.Kept && c.Writer == process && len(c.Voters) == 1 && c.Voters[0] == process.Name
}

// FindGroupClaim returns the claim to a group, as this member knows it.
func FindGroupClaim(dict *gdict.Dict, group string) (GroupClaim, error) {
	entry, has := dict.Find(founderKeys + group)
	if !has {
		return GroupClaim{Group: group}, nil
	}
	return readGroupClaim(entry)
}

// GroupClaims returns all readable claims.
func GroupClaims(dict *gdict.Dict) (all []GroupClaim) {
	for _, entry := range dict.View().ToList(founderKeys) {
		if claim, err := readGroupClaim(entry); err == nil {
			all = append(all, claim)
		}
	}
	return all
}

func readGroupClaim(entry gdict.Entry) (GroupClaim, error) {
	claim, err := decode[GroupClaim](gdict.Event{Entry: entry})
	if err != nil { // the first form of the record is the founder alone
		if founder, notThat := decode[model.Member](gdict.Event{Entry: entry}); notThat == nil {
			claim, err = GroupClaim{Voters: []string{founder.Name}, Kept: true, Writer: founder}, nil
		}
	}
	claim.Group, claim.Rev = strings.TrimPrefix(entry.Key, founderKeys), entry.Rev
	return claim, err
}
