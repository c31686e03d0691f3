package adminserver

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// vault is a member that keeps tokens.
type vault struct {
	fake
	keys    sync.Mutex
	tokens  map[string]model.Token
	outside error // it is not in its group
}

func (v *vault) Tokens() Tokens              { return v }
func (v *vault) Ready(context.Context) error { return nil }
func (v *vault) Alive(context.Context) error { return nil }

func (v *vault) Add(_ context.Context, t model.Token) error {
	v.keys.Lock()
	defer v.keys.Unlock()
	if _, there := v.tokens[t.Name]; there {
		return admin.ErrConflict
	}
	v.tokens[t.Name] = t
	return nil
}

func (v *vault) Revoke(_ context.Context, name string) error {
	v.keys.Lock()
	defer v.keys.Unlock()
	delete(v.tokens, name)
	return nil
}

func (v *vault) Find(name string) (model.Token, error) {
	v.keys.Lock()
	defer v.keys.Unlock()
	if t, there := v.tokens[name]; there {
		return t, nil
	}
	if v.outside != nil {
		return model.Token{}, v.outside
	}
	return model.Token{}, admin.ErrKeyNotFound
}

func (v *vault) List() ([]model.Token, error) {
	v.keys.Lock()
	defer v.keys.Unlock()
	return slices.Collect(maps.Values(v.tokens)), nil
}

// TestATokenOpensWhatItAllows on a loopback address, until it has ended or is revoked. Only its hash is kept.
func TestATokenOpensWhatItAllows(t *testing.T) {
	v := &vault{tokens: map[string]model.Token{}}
	s := open(t, "127.0.0.1:0", v, WantTokens())
	root, secret := newToken("root", admin.Admin, "ann", time.Now().Add(time.Hour))
	v.tokens["root"] = root
	none, boss := admin.Client{Addr: s.Addr()}, admin.Client{Addr: s.Addr(), Token: secret}

	if _, err := none.Status(t.Context()); !errors.Is(err, admin.ErrToken) {
		t.Errorf("without a token: %v", err)
	}
	if r, err := none.Ready(t.Context()); err != nil || !r.Ready {
		t.Errorf("a probe without a token: %+v, %v", r, err)
	}
	if answer, err := http.Get("http://" + s.Addr() + "/livez"); err != nil || answer.StatusCode != http.StatusOK || answer.Body.Close() != nil {
		t.Errorf("/livez without a token: %v, %v", answer, err)
	}
	viewer, err := boss.CreateToken(t.Context(), "screen", admin.Viewer, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(fmt.Sprint(v.tokens, v.calls), strings.TrimPrefix(viewer, "screen.")) {
		t.Error("the secret is kept")
	}
	if _, err := boss.CreateToken(t.Context(), "screen", admin.Admin, time.Hour); !errors.Is(err, admin.ErrConflict) {
		t.Errorf("a second one of that name: %v", err)
	}
	screen := admin.Client{Addr: s.Addr(), Token: viewer}
	if _, err := screen.Status(t.Context()); err != nil {
		t.Errorf("a question of a viewer: %v", err)
	}
	if err := screen.Switchover(t.Context(), "pair"); !errors.Is(err, admin.ErrAccess) || !strings.Contains(err.Error(), "token screen has viewer access") {
		t.Errorf("an order of a viewer: %v", err)
	}
	if last := v.calls[len(v.calls)-1]; last.Caller.Who != "token screen" || last.Result != "forbidden_access" {
		t.Errorf("the audit has %+v", last)
	}
	all, err := screen.Tokens(t.Context())
	if err != nil || len(all) != 2 || all[0].Hash != nil || all[1].Hash != nil {
		t.Errorf("the list: %+v, %v", all, err)
	}
	if err := boss.RevokeToken(t.Context(), "screen"); err != nil {
		t.Error(err)
	}
	if _, err := screen.Status(t.Context()); !errors.Is(err, admin.ErrToken) {
		t.Errorf("after it was revoked: %v", err)
	}
}

// TestWhatIsNoTokenIsRefused, whatever else its sender may do, and the answer does not tell which names there are.
func TestWhatIsNoTokenIsRefused(t *testing.T) {
	good, secret := newToken("good", admin.Admin, "ann", time.Now().Add(time.Hour))
	old, ended := newToken("old", admin.Admin, "ann", time.Now().Add(-time.Second))
	odd, strange := newToken("odd", admin.Admin+1, "ann", time.Now().Add(time.Hour))
	v := &vault{tokens: map[string]model.Token{"good": good, "old": old, "odd": odd}}
	c := serve(t, v)
	said := map[string]bool{}
	for _, text := range []string{"good.", "good.x", "bad.x", secret + "x", strings.Replace(secret, "good", "old", 1), strange} {
		c.Token = text
		_, err := c.Status(t.Context())
		if said[fmt.Sprint(err)] = true; !errors.Is(err, admin.ErrToken) {
			t.Errorf("%q: %v", text, err)
		}
	}
	if len(said) != 1 {
		t.Errorf("the answers differ: %v", said)
	}
	for _, text := range []string{ended, "", ".", "a/b.x", "\x7f"} {
		if who := byToken(v, text); !errors.Is(who.err, admin.ErrToken) || who.access != 0 {
			t.Errorf("%q: %+v", text, who)
		}
	}
	v.outside = admin.ErrNotJoined
	c.Token = "bad.x"
	if _, err := c.Status(t.Context()); !errors.Is(err, admin.ErrNotJoined) {
		t.Errorf("a member outside its group cannot know: %v", err)
	}
	for _, bad := range []struct {
		name  string
		valid time.Duration
	}{{"", time.Hour}, {"a.b", time.Hour}, {strings.Repeat("a", 65), time.Hour}, {"a", 0}, {"a", 2 * maxValid}} {
		c.Token = secret
		if _, err := c.CreateToken(t.Context(), bad.name, admin.Viewer, bad.valid); !errors.Is(err, admin.ErrBadRequest) {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}

// TestAUserOfTheSocketNeedsNoToken: it is the way in when there is none yet.
func TestAUserOfTheSocketNeedsNoToken(t *testing.T) {
	dir, err := os.MkdirTemp("", "gendac-admin-")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	s := open(t, admin.UnixPrefix+filepath.Join(dir, "s"), &vault{tokens: map[string]model.Token{}}, WantTokens())
	if _, err := (admin.Client{Addr: s.Addr()}).CreateToken(t.Context(), "first", admin.Admin, time.Hour); err != nil {
		t.Error(err)
	}
}
