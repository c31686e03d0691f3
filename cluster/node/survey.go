package node

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

// surveyKind is the question which bootstrap a process belongs to.
const surveyKind = "survey"

// surveying adds questions without a link to a transport.
type surveying struct {
	links
	self     func() remoting.Config
	isMember func(name string) bool
}

var _ assembly.Surveyor = surveying{}

func (n *Node) surveying(l links) surveying {
	n.remoting.AnswerApplicants(surveyKind, n.core.Surveyed)
	return surveying{l, n.identity, n.core.IsMember}
}

// Survey implements assembly.Surveyor.
func (s surveying) Survey(ctx context.Context, name, addr string, question []byte) ([]byte, error) {
	self := s.self()
	if !s.isMember(name) { // nothing here has the type of a member of a second cluster, and its answer can only raise an alarm
		self.OpenType = nil
	}
	asker, err := remoting.NewAsker(self) // anew, as certificates are replaced
	if err != nil {
		return nil, err
	}
	from, answer, err := asker.Ask(ctx, addr, surveyKind, question)
	if err == nil && from != name {
		err = fmt.Errorf("%s answers at the address of %s", from, name)
	}
	return answer, err
}
