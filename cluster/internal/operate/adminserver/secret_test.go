package adminserver

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/model"
)

func TestTheSecretMakesAnAdminOnAnotherMachine(t *testing.T) {
	const secret = "the-secret-of-the-cluster-in-this-test"
	keys := rig.Must(keyring.OpenSecret(keyring.Secret{Text: secret}, "shop"))
	_, port, _ := net.SplitHostPort(open(t, "0.0.0.0:0", &vault{tokens: map[string]model.Token{}}, Secured(keys)).Addr())
	files := secured(t, &vault{})
	for name, c := range map[string]struct {
		url  string
		tls  admin.TLS
		want string
	}{
		"the secret":                 {"https://127.0.0.1:" + port, admin.TLS{Secret: secret}, ""},
		"both during a change":       {"https://localhost:" + port, admin.TLS{Secret: "the-next-secret-of-that-cluster," + secret}, ""},
		"another":                    {"https://127.0.0.1:" + port, admin.TLS{Secret: secret + "!"}, "it has another secret than GENDAC_SECRET"},
		"a short one":                {"https://127.0.0.1:" + port, admin.TLS{Secret: "short"}, "GENDAC_SECRET has a secret of 5 characters"},
		"none":                       {"https://127.0.0.1:" + port, admin.TLS{}, "it has a secret: set GENDAC_SECRET"},
		"a member with certificates": {files.url, admin.TLS{Secret: secret}, "set GENDAC_ADMIN_CA"},
	} {
		_, err := admin.Client{Addr: c.url, TLS: c.tls}.CreateToken(t.Context(), strings.Fields(name)[0], admin.Admin, time.Hour)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

func TestASystemThatNamesNoUserWantsTheUsersSecret(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	defer func(was func() bool) { localuser.CanCheck = was }(localuser.CanCheck)
	localuser.CanCheck = func() bool { return false }
	client := admin.Client{Addr: open(t, "127.0.0.1:0", &vault{}).Addr()}
	if _, err := client.Status(t.Context()); err != nil {
		t.Errorf("the member's user: %v", err)
	}
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	if _, err := client.Status(t.Context()); !errors.Is(err, admin.ErrToken) {
		t.Errorf("a user without the file: %v", err)
	}
	if _, err := client.Ready(t.Context()); err != nil {
		t.Errorf("a probe: %v", err)
	}
	rig.Must(localuser.Secret())
	if _, err := client.Status(t.Context()); !errors.Is(err, admin.ErrToken) {
		t.Errorf("a user with another file: %v", err)
	}
}

// A relabelled listener wraps its connections, as one that counts or limits them does. They claim a port at which nobody has a socket.
type (
	relabelled     struct{ net.Listener }
	relabelledConn struct{ net.Conn }
)

func (l relabelled) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return relabelledConn{conn}, err
}

func (relabelledConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

func TestAProgramsOwnListenerChecksTheUserToo(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	l := rig.Must(net.Listen("tcp", "127.0.0.1:0"))
	addr := open(t, l.Addr().String(), &vault{}, Inherited(relabelled{l})).Addr()
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	if _, err := (admin.Client{Addr: addr}).Status(t.Context()); !errors.Is(err, admin.ErrToken) {
		t.Errorf("a caller whose user is not known: %v", err)
	}
}

func TestAMemberWithASecretAnswersUnderAnyHostName(t *testing.T) {
	g := gate{keys: rig.Must(keyring.OpenSecret(keyring.Secret{Text: "the-secret-of-the-cluster-in-this-test"}, "shop"))}
	if err := g.checkHost(httptest.NewRequest(http.MethodGet, "https://a1.example.net:7400/", nil)); err != nil {
		t.Errorf("over TLS: %v", err)
	}
	if err := g.checkHost(httptest.NewRequest(http.MethodGet, "http://a1.example.net:7400/", nil)); !errors.Is(err, admin.ErrHost) {
		t.Errorf("on its loopback port: %v", err)
	}
}
