package join

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// Question is the kind of the question that a Reply answers.
const Question = "specification"

// OpenQuestion is the kind of the question that an OpenReply answers. It is about the name of an open type.
const OpenQuestion = "open-specification"

// reply is JSON on the wire: a later version may add fields, and an older reader ignores them.
type reply struct {
	Confirmed     bool            `json:"confirmed"`
	Version       spec.Version    `json:"version"`
	Specification json.RawMessage `json:"specification,omitempty"` // as store encodes it; none: it does not have who asks
}

// Reply is what a member answers to the process that asks under the name from: the specification s by which it runs, or, if s has no
// member of that name, only which version that is. confirmed says that a majority knows of no later one.
func Reply(s *store.Specification, from string, confirmed bool) []byte {
	_, listed := s.Spec.Members[from]
	return replyOf(s, listed, confirmed)
}

// OpenReply is Reply for a process of an open type.
func OpenReply(s *store.Specification, openType string, confirmed bool) []byte {
	return replyOf(s, s.Spec.MemberTypes[openType].Open, confirmed)
}

func replyOf(s *store.Specification, welcome, confirmed bool) []byte {
	r := reply{Confirmed: confirmed, Version: s.Version}
	if welcome {
		r.Specification = s.Encode()
	}
	text, err := json.Marshal(r)
	if err != nil {
		panic(fmt.Sprintf("join: a reply does not encode: %v", err)) // all of it is JSON already, or always encodes
	}
	return text
}

// readReply decodes what the member of that name has answered to the member name of a cluster.
func readReply(data []byte, from, cluster, name string) (*offer, error) {
	var r reply
	if err := json.Unmarshal(data, &r); err != nil {
		return nil, fmt.Errorf("join: the answer of %.80q is not readable: %w", from, err)
	}
	o := &offer{from: from, confirmed: r.Confirmed, version: r.Version}
	if len(r.Specification) == 0 {
		return o, nil
	}
	s, err := store.DecodeSpecification(r.Specification)
	if err != nil {
		return nil, fmt.Errorf("join: the answer of %.80q: %w", from, err)
	}
	if s.Spec.Cluster != cluster {
		return nil, fmt.Errorf("%w: %.80q has sent the specification of cluster %q, and this member belongs to %q", ErrRefused, from, s.Spec.Cluster, cluster)
	}
	return o.of(s, name), nil
}

// typeMark goes before an open type where the name of a member is looked for. No name has a colon.
const typeMark = "type:"

// of fills in the specification, if it has this member.
func (o *offer) of(s *store.Specification, name string) *offer {
	o.version = s.Version
	_, listed := s.Spec.Members[name]
	if openType, asks := strings.CutPrefix(name, typeMark); listed || (asks && s.Spec.MemberTypes[openType].Open) {
		o.spec = s
	}
	return o
}
