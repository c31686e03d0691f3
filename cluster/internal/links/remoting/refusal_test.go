package remoting

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
)

var oldSecret, newSecret = keyring.Secret{Text: "the-old-secret-of-the-tests"}, keyring.Secret{Text: "the-new-secret-of-the-tests"}

func logged(t *testing.T, cfg Config) (n, log *node) {
	t.Helper()
	log = &node{moved: make(chan struct{})}
	cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
	return startNode(t, cfg), log
}

func awaitLog(t *testing.T, log *node, want string) {
	t.Helper()
	eventually(t, want, func() bool {
		return slices.ContainsFunc(log.notes(), func(line string) bool { return strings.Contains(line, "level=WARN") && strings.Contains(line, want) })
	})
}

func TestBothEndsLearnWhyAConnectionIsRefused(t *testing.T) {
	t.Parallel()
	ca := keyringtest.New(t)
	const lacks, has, other = "it has neither a secret nor certificates", "it has a secret or certificates, and this member has neither", "it has another secret"
	for name, c := range map[string]struct {
		dials, listens    Config
		dialler, listener string
	}{
		"no secret":              {Config{}, Config{Secret: oldSecret}, has, lacks},
		"no certificate":         {Config{}, Config{TLS: ca.Issue(t, "b")}, has, lacks},
		"a secret that is alone": {Config{Secret: oldSecret}, Config{}, lacks, has},
		"another secret":         {Config{Secret: newSecret}, Config{Secret: oldSecret}, other, other},
		"another cluster":        {Config{Secret: oldSecret, Cluster: "other"}, Config{Secret: oldSecret}, "this is cluster", other},
		"a certificate":          {Config{TLS: ca.Issue(t, "a")}, Config{Secret: oldSecret}, "it has a secret, and this member has certificates", other},
		"a secret, not a file":   {Config{Secret: oldSecret}, Config{TLS: ca.Issue(t, "b")}, other, "bad certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			c.dials.Name, c.listens.Name = "a", "b"
			a, dialled := logged(t, c.dials)
			b, listened := logged(t, c.listens)
			b.Answer("ask", func(context.Context, string, []byte) ([]byte, error) { return []byte("the balance"), nil })
			b.Open()
			a.SetPeers(map[string]string{"b": b.Addr()})
			a.Open()
			awaitLog(t, dialled, c.dialler)
			awaitLog(t, listened, c.listener)
			_, answer, err := rig.Must(NewAsker(a.cfg)).Ask(within(t), b.Addr(), "ask", nil)
			if answer != nil || !errors.Is(err, keyring.ErrUntrusted) || !strings.Contains(err.Error(), c.dialler) {
				t.Errorf("a question got %q, %v", answer, err)
			}
			if notes := slices.Concat(a.notes(), b.notes()); len(notes) > 0 {
				t.Errorf("the links have reported %q", notes)
			}
		})
	}
}

func TestMembersThatShareASecretOrAUserTalk(t *testing.T) {
	t.Parallel()
	both := keyring.Secret{Text: oldSecret.Text + "," + newSecret.Text}
	for name, c := range map[string][2]Config{
		"one secret":     {{Secret: oldSecret}, {Secret: oldSecret}},
		"the first step": {{Secret: oldSecret}, {Secret: both}},
		"the last step":  {{Secret: newSecret}, {Secret: both}},
		"one user":       {{OwnUser: true}, {OwnUser: true}},
	} {
		c[0].Name, c[1].Name = "a", "b"
		a, b := startNode(t, c[0]), startNode(t, c[1])
		b.Answer("ask", func(_ context.Context, from string, _ []byte) ([]byte, error) { return []byte(from), nil })
		acquaint(a, b)
		a.await(t, "up b")
		b.await(t, "up a")
		stillTalks(t, a, b, name)
		if from, answer, err := rig.Must(NewAsker(a.cfg)).Ask(within(t), b.Addr(), "ask", nil); from+string(answer) != "ba" {
			t.Errorf("%s: %s answers %q, %v", name, from, answer, err)
		}
	}
}

type distant struct{ net.Conn }

func (distant) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 7100} }

func TestADialledPeerIsJudgedByItsFirstBytes(t *testing.T) {
	settingsFrame := []byte{0, 0, 0, 4, 0, 0, 0, 0, 0}
	for name, c := range map[string]struct {
		porter porter
		want   error
	}{
		"HTTP/2 in answer to TLS":         {porter{ring: rig.Must(keyring.OpenSecret(oldSecret, "test"))}, errLacksSecret},
		"another machine, with no secret": {porter{ownUser: true}, errElsewhere},
		"a trusted network":               {porter{}, nil},
	} {
		if err := (&clientConn{Conn: distant{}, porter: c.porter}).judge(settingsFrame); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
