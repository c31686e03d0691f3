package adminserver

import (
	"context"
	"errors"
	"io"
	"iter"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

const withSecrets = `
cluster: demo
members: {a1: {}}
applications:
  token-service:
    command: [serve, --password, hunter2a, --port, "80"]
    env: {DB: hunter2b}
    config: {level: debug, db: {url: "postgres://u:hunter2c@db/x"}}
    check: {get: "http://u:hunter2d@keycloak:8080/health?k=hunter2e"}
    on_start: [sh, -c, "PGPASSWORD=hunter2f psql"]
    stop: {command: [ctl, --token=hunter2g]}
groups:
  - {name: keys, run: [token-service], fence: [ipmitool, -P, hunter2h], config: {token-service: {api_key: hunter2i}}}
`

// secretive is a member with tokens and with two stored versions of a specification that has secrets.
type secretive struct {
	ledger
	vault vault
	dict  *gdict.Dict
	addr  string
}

func newSecretive(t *testing.T) *secretive {
	t.Helper()
	m := &secretive{vault: vault{tokens: map[string]model.Token{}}, dict: gdicttest.Start(t).Dict()}
	var err error
	if m.spec, err = spec.Parse([]byte(withSecrets)); err != nil {
		t.Fatal(err)
	}
	s, err := store.NewSpecification(m.spec)
	if err == nil {
		_, err = s.Store(t.Context(), m.dict, s, "ann", "", time.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
	m.addr = open(t, "127.0.0.1:0", m, WantTokens()).Addr()
	return m
}

func (m *secretive) client(t *testing.T, access admin.Access) admin.Client {
	t.Helper()
	token, secret := newToken(access.String(), access, "ann", time.Now().Add(time.Hour))
	if err := m.vault.Add(t.Context(), token); err != nil {
		t.Fatal(err)
	}
	return admin.Client{Addr: m.addr, Token: secret}
}

func (m *secretive) Tokens() Tokens           { return &m.vault }
func (m *secretive) Dict() *gdict.Dict        { return m.dict }
func (m *secretive) Controls() admin.Controls { return oneEvent{} }

func (m *secretive) Forward(_ context.Context, _ string, question []byte) ([]byte, error) {
	return Forwarded(m)(context.Background(), question)
}

func (m *secretive) Journal(context.Context, model.Unit) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		yield([]byte(`{"event":"configure {\"password\":\"a hunter2\"}","input":{"event":{"Config":"{\"level\":\"debug\",\"password\":\"hunter2\"}"}}}`), nil)
	}
}

// oneEvent tells of one event and is then silent.
type oneEvent struct{ admin.Controls }

func (oneEvent) Events(ctx context.Context, _ model.Since) iter.Seq2[model.Occurrence, error] {
	return func(yield func(model.Occurrence, error) bool) {
		if yield(model.Occurrence{Kind: "failover"}, nil) {
			<-ctx.Done()
		}
	}
}

func TestAViewerReadsNoSecretOnAnyRoute(t *testing.T) {
	m, ctx := newSecretive(t), t.Context()
	var read strings.Builder
	unpack := func(e gdict.Entry) error {
		s, err := store.DecodeSpecification(e.Value)
		if err == nil {
			read.Write(s.Spec.JSON())
		}
		return err
	}
	journal := func(c admin.Client) (failed error) {
		for line, err := range c.Journal(ctx, model.Unit{}) {
			read.Write(line)
			failed = errors.Join(failed, err)
		}
		return failed
	}
	routes := map[string]func(admin.Client) error{
		"spec show": func(c admin.Client) error {
			_, s, err := c.Specifications().Version(ctx, 0)
			read.Write(s.JSON())
			return err
		},
		"dict get": func(c admin.Client) error {
			e, err := c.Dict().Get(ctx, "gendac/specification", gdict.Local)
			return errors.Join(err, unpack(e))
		},
		"dict list": func(c admin.Client) error {
			_, err := c.Dict().List(ctx, gdict.Range{}, gdict.Local, false, unpack)
			return err
		},
		"dict watch": func(c admin.Client) error {
			return c.Dict().Watch(ctx, "", nil, false, func(e gdict.Event) error {
				if e.Synced {
					return errSynced
				}
				return unpack(e.Entry)
			})
		},
		"journal":           journal,
		"forwarded journal": func(c admin.Client) error { c.Member = "b1"; return journal(c) },
	}
	for access, sees := range map[admin.Access]bool{admin.Viewer: false, admin.Operator: true, admin.Admin: true} {
		c := m.client(t, access)
		for name, route := range routes {
			read.Reset()
			if err := route(c); err != nil && !errors.Is(err, errSynced) {
				t.Errorf("%v, %s: %v", access, name, err)
			}
			if got := read.String(); strings.Contains(got, "hunter2") != sees || !strings.Contains(got, "debug") {
				t.Errorf("%v, %s: %s", access, name, got)
			}
		}
	}
}

func TestAnEditOfWhatAViewerSawKeepsTheSecrets(t *testing.T) {
	m := newSecretive(t)
	viewer := m.client(t, admin.Viewer).Specifications()
	_, shown, err1 := viewer.Version(t.Context(), 0)
	want, err2 := spec.Parse([]byte(withSecrets))
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	for _, s := range []*spec.Spec{shown, want} {
		a := s.Applications["token-service"]
		a.Command, a.Env["NEW"], a.Config["level"] = append([]string{"nice"}, a.Command...), "1", "info"
		s.Applications["token-service"], s.Groups[0].Priority = a, 3
	}
	if _, err := viewer.Foresee(t.Context(), admin.Supposition{Spec: shown}); err != nil || m.digest != want.Digest() {
		t.Errorf("plan: %v: %s", err, m.suppose.Spec.JSON())
	}
	if _, err := m.client(t, admin.Admin).Specifications().Apply(t.Context(), shown, admin.ApplyOptions{}); err != nil || m.digest != want.Digest() {
		t.Errorf("apply: %v: digest %s, want %s", err, m.digest, want.Digest())
	}
}

func TestARevokedTokenEndsItsStreams(t *testing.T) {
	watch := func(write bool) func(context.Context, *secretive, admin.Client, func()) error {
		return func(ctx context.Context, m *secretive, c admin.Client, revoke func()) error {
			return c.Dict().Watch(ctx, "k", nil, false, func(e gdict.Event) (err error) {
				if !e.Synced {
					return errors.New("a change after the revocation was sent")
				}
				if revoke(); write {
					_, err = m.dict.Store(ctx, "k", nil)
				}
				return err
			})
		}
	}
	for name, c := range map[string]struct {
		want   error
		follow func(ctx context.Context, m *secretive, c admin.Client, revoke func()) error
	}{
		"a busy watch":  {admin.ErrToken, watch(true)},
		"an idle watch": {admin.ErrToken, watch(false)},
		"events": {admin.ErrToken, func(ctx context.Context, _ *secretive, c admin.Client, revoke func()) (err error) {
			for _, err = range c.Controls().Events(ctx, model.Since{Follow: true}) {
				revoke()
			}
			return err
		}},
		"GET /v1/events": {nil, func(ctx context.Context, _ *secretive, c admin.Client, revoke func()) error {
			way, base := c.Transport()
			r, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/v1/events?follow=true", nil)
			if err != nil {
				return err
			}
			answer, err := way.RoundTrip(r)
			if err != nil {
				return err
			}
			defer answer.Body.Close()
			if revoke(); answer.StatusCode != http.StatusOK {
				return errors.New(answer.Status)
			}
			_, err = io.Copy(io.Discard, answer.Body)
			return err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			m := newSecretive(t)
			if err := c.follow(ctx, m, m.client(t, admin.Viewer), func() { _ = m.vault.Revoke(ctx, "viewer") }); !errors.Is(err, c.want) {
				t.Errorf("it ends with %v, want %v", err, c.want)
			}
		})
	}
}

var errSynced = errors.New("the watch has shown all entries")
