package adminserver

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// Tokens are what lets callers use the API whom the member cannot tell apart by itself. Its methods are called from many goroutines at once.
type Tokens interface {
	// Add stores a token, or returns ErrConflict if there is one of that name.
	Add(ctx context.Context, t model.Token) error
	// Revoke ends a token, or returns ErrKeyNotFound.
	Revoke(ctx context.Context, name string) error
	// Find returns a token as this member knows it, or ErrKeyNotFound. It waits for nobody.
	Find(name string) (model.Token, error)
	// List returns all tokens by name.
	List() ([]model.Token, error)
}

const (
	maxTokenName = 64
	maxValid     = 366 * 24 * time.Hour
	secretBytes  = 32
)

// newToken makes a token and its secret, which begins with its name.
func newToken(name string, access admin.Access, by string, until time.Time) (model.Token, string) {
	random := make([]byte, secretBytes)
	_, _ = rand.Read(random) // it never fails
	secret := name + "." + base64.RawURLEncoding.EncodeToString(random)
	hash := sha256.Sum256([]byte(secret))
	return model.Token{Name: name, Access: access.String(), Until: until.Round(0).UTC(), By: by, Hash: hash[:]}, secret
}

// checkTokenName refuses what would not fit into a header, or a key.
func checkTokenName(name string) error {
	odd := func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && r != '-' && r != '_'
	}
	if name == "" || len(name) > maxTokenName || strings.ContainsFunc(name, odd) {
		return fmt.Errorf("%w: name: %q: want 1 to %d letters, digits, - and _", admin.ErrBadRequest, adminwire.Short(name, maxTokenName), maxTokenName)
	}
	return nil
}

// timeFor returns the time by which tokens end: the cluster's, if their keeper knows it.
func timeFor(tokens Tokens) time.Time {
	if clock, has := tokens.(interface{ Now() time.Time }); has {
		return clock.Now()
	}
	return time.Now()
}

// byToken is who has a secret. The answer does not tell a wrong name from a wrong secret.
func byToken(backend Backend, secret string) identity {
	name, _, _ := strings.Cut(secret, ".")
	if checkTokenName(name) != nil {
		return identity{err: fmt.Errorf("%w: it is not valid", admin.ErrToken)}
	}
	t, err := backend.Tokens().Find(name)
	if err != nil && !errors.Is(err, admin.ErrKeyNotFound) {
		return identity{err: err}
	}
	hash := sha256.Sum256([]byte(secret))
	access, bad := admin.ParseAccess(t.Access)
	switch {
	case subtle.ConstantTimeCompare(hash[:], t.Hash) != 1 || bad != nil:
		return identity{err: fmt.Errorf("%w: it is not valid, or was revoked", admin.ErrToken)}
	case !timeFor(backend.Tokens()).Before(t.Until):
		return identity{name: "token " + name, err: fmt.Errorf("%w: %s has ended at %s", admin.ErrToken, name, t.Until.Format(time.RFC3339))}
	}
	return granted("token "+name, access)
}
