package node

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

// forwardKind is a question of a caller of the admin API of another member.
const forwardKind = "admin"

// Forward implements adminserver.Backend.
func (b backend) Forward(ctx context.Context, member string, question []byte) ([]byte, error) {
	return b.askOther(ctx, member, forwardKind, question)
}

// tellForwarded answers such a question.
func (n *Node) tellForwarded() remoting.AnswerFunc {
	answer := adminserver.Forwarded(backend{n})
	return func(ctx context.Context, _ string, question []byte) ([]byte, error) { return answer(ctx, question) }
}

// ofMembers lets h answer members only. Others may ask for the specification, to become one.
func (n *Node) ofMembers(h remoting.AnswerFunc) remoting.AnswerFunc {
	return func(ctx context.Context, from string, about []byte) ([]byte, error) {
		if !n.core.IsMember(from) {
			return nil, fmt.Errorf("%w: %q", admin.ErrUnknownMember, from)
		}
		return h(ctx, from, about)
	}
}

// askOther puts a question to another member.
func (n *Node) askOther(ctx context.Context, member, kind string, about []byte) ([]byte, error) {
	if len(about) > remoting.MaxAbout {
		return nil, fmt.Errorf("%w: a question for another member has at most %d bytes", admin.ErrTooBig, remoting.MaxAbout)
	}
	addr := n.core.AddressOf(member)
	if addr == "" {
		return nil, fmt.Errorf("%w: discovery knows no address of %q", admin.ErrUnknownMember, member)
	}
	asker, err := n.asker()
	if err != nil {
		return nil, err
	}
	from, answer, err := asker.Ask(ctx, addr, kind, about)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %s: %w", admin.ErrSilent, member, err)
	case from != member:
		return nil, fmt.Errorf("%w: %s answers at the address of %s", admin.ErrSilent, from, member)
	}
	return answer, nil
}
