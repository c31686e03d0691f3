package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// tokens are those of the cluster's dictionary.
type tokens struct{ node *Node }

// Tokens implements adminserver.Backend.
func (b backend) Tokens() adminserver.Tokens { return tokens{b.Node} }

// Now returns the cluster's time, by which tokens end.
func (t tokens) Now() time.Time { return t.node.core.Clock().Now() }

// Add implements adminserver.Tokens.
func (t tokens) Add(ctx context.Context, token model.Token) error {
	err := store.AddToken(ctx, t.node.core.OwnDict(), token)
	if errors.Is(err, gdict.ErrConflict) {
		return fmt.Errorf("%w: there is a token %q already; revoke it first, or choose another name", admin.ErrConflict, token.Name)
	}
	return assembly.OrderError(err)
}

// Revoke implements adminserver.Tokens.
func (t tokens) Revoke(ctx context.Context, name string) error {
	if _, err := t.node.core.OwnDict().Read(ctx, gdict.Linearizable); err != nil { // another member may have created it just now
		return assembly.OrderError(err)
	}
	if _, err := t.Find(name); err != nil {
		return err
	}
	return assembly.OrderError(store.EraseToken(ctx, t.node.core.OwnDict(), name))
}

// Find implements adminserver.Tokens.
func (t tokens) Find(name string) (model.Token, error) {
	token, there := store.Token(t.node.core.OwnDict(), name)
	if there {
		return token, nil
	}
	if err := t.node.Joined(); err != nil {
		return token, err
	}
	return token, fmt.Errorf("%w: token %q", admin.ErrKeyNotFound, name)
}

// List implements adminserver.Tokens.
func (t tokens) List() ([]model.Token, error) {
	return store.Tokens(t.node.core.OwnDict()), t.node.Joined()
}
