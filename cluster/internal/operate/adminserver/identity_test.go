package adminserver

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/model"
)

// A site is a member that other machines reach, and the authority of its certificate and of its users' ones.
type site struct {
	ca        *keyringtest.Authority
	addr      string // 127.0.0.1 and the port, at which it listens too
	url       string
	elsewhere *keyringtest.Authority
	files     *keyring.Files
	keys      *keyring.Ring
}

// local has a certificate name the address at which the tests reach the member.
func local(c *x509.Certificate) { c.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)} }

func secured(t *testing.T, b Backend, opts ...Option) site {
	t.Helper()
	s := site{ca: keyringtest.New(t), elsewhere: keyringtest.New(t)}
	files := s.ca.Issue(t, "a1", local)
	keys, err := keyring.Open(*files, func(*keyring.Keys) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	s.files, s.keys = files, keys
	server := open(t, "0.0.0.0:0", b, append(opts, Secured(keys))...)
	_, port, err := net.SplitHostPort(server.Addr())
	if err != nil {
		t.Fatal(err)
	}
	s.addr = net.JoinHostPort("127.0.0.1", port)
	s.url = admin.TLSPrefix + s.addr
	return s
}

// gives lets a certificate say what its user may do, and makes it nobody else's.
func gives(access ...string) func(*x509.Certificate) {
	return func(c *x509.Certificate) {
		c.DNSNames = nil
		for _, a := range access {
			c.URIs = append(c.URIs, &url.URL{Scheme: "gendac-access", Opaque: a})
		}
	}
}

// tls has the certificate of a user with this access; none if that is empty.
func (s site) tls(t *testing.T, access string) admin.TLS {
	t.Helper()
	if access == "" {
		return admin.TLS{CAFile: s.ca.File}
	}
	return s.of(s.ca.Issue(t, access, gives(access)))
}

func (s site) of(shown *keyring.Files) admin.TLS {
	return admin.TLS{CAFile: s.ca.File, CertFile: shown.CertFile, KeyFile: shown.KeyFile}
}

// client keeps its connection, as browsers and programs do.
func (s site) client(t *testing.T, access string) *http.Client {
	t.Helper()
	files, cfg := s.tls(t, access), &tls.Config{RootCAs: x509.NewCertPool()}
	authority, err := os.ReadFile(files.CAFile)
	if err != nil || !cfg.RootCAs.AppendCertsFromPEM(authority) {
		t.Fatal(files.CAFile, err)
	}
	if cfg.ServerName = files.Name; files.CertFile != "" {
		certificate, err := tls.LoadX509KeyPair(files.CertFile, files.KeyFile)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Certificates = []tls.Certificate{certificate}
	}
	transport := &http.Transport{TLSClientConfig: cfg}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

func fetch(t *testing.T, c *http.Client, r *http.Request) (status int, body string) {
	t.Helper()
	answer, err := c.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer.StatusCode, string(text)
}

// TestWhoComesFromAnotherMachineProvesWhoHeIs: what is wrong with a certificate is said, and no order was given.
func TestWhoComesFromAnotherMachineProvesWhoHeIs(t *testing.T) {
	v := &vault{tokens: map[string]model.Token{}}
	s := secured(t, v)
	old := func(c *x509.Certificate) {
		c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(-time.Minute)
	}
	for what, c := range map[string]struct {
		shown admin.TLS
		is    error
		says  string
	}{
		"an operator":       {s.tls(t, "operator"), nil, ""},
		"two accesses":      {s.of(s.ca.Issue(t, "ann", gives("viewer", "operator"))), nil, ""},
		"nothing":           {s.tls(t, ""), admin.ErrCertificate, "set GENDAC_ADMIN_CERT and GENDAC_ADMIN_KEY, or GENDAC_TOKEN"},
		"a viewer":          {s.tls(t, "viewer"), admin.ErrAccess, "certificate viewer has viewer access, and this needs operator access"},
		"a member":          {s.of(s.ca.Issue(t, "b1")), admin.ErrAccess, "certificate b1 gives no access: have one issued with URI:gendac-access:viewer"},
		"an unknown access": {s.of(s.ca.Issue(t, "ann", gives("root"))), admin.ErrAccess, "certificate ann gives no access"},
		"of another CA":     {s.of(s.elsewhere.Issue(t, "ann", gives("admin"))), admin.ErrCertificate, "certificate ann: it is signed by no authority of this member's --admin-ca"},
		"ended":             {s.of(s.ca.Issue(t, "ann", gives("admin"), old)), admin.ErrCertificate, "certificate ann: it has ended"},
		"for servers only":  {s.of(s.ca.Issue(t, "ann", gives("admin"), func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[1:] })), admin.ErrCertificate, "extendedKeyUsage=clientAuth"},
	} {
		v.ordered = nil
		err := admin.Client{Addr: s.url, TLS: c.shown}.Switchover(t.Context(), "pair")
		if !errors.Is(err, c.is) || c.is != nil && !strings.Contains(err.Error(), c.says) || (err == nil) != (len(v.ordered) == 1) {
			t.Errorf("%s: %v, and %d orders", what, err, len(v.ordered))
		}
	}
	if r, err := (admin.Client{Addr: s.url, TLS: s.tls(t, "")}).Ready(t.Context()); err != nil || !r.Ready {
		t.Errorf("a probe without a certificate: %+v, %v", r, err)
	}
	strangers := map[string]bool{}
	for _, call := range v.calls {
		strangers[call.Caller.Who] = true
	}
	if want := map[string]bool{"a stranger": true, "certificate operator": true, "certificate ann": true, "certificate viewer": true, "certificate b1": true}; fmt.Sprint(strangers) != fmt.Sprint(want) {
		t.Errorf("the audit names %v", strangers)
	}
}

// TestAClientHearsWhyAMemberIsNotTrusted, and what to do. It has not given the order then.
func TestAClientHearsWhyAMemberIsNotTrusted(t *testing.T) {
	v := &vault{tokens: map[string]model.Token{}}
	s := secured(t, v)
	plain := serve(t, v)
	named := s.tls(t, "operator")
	named.Name = "b1"
	for what, c := range map[string]struct {
		client admin.Client
		says   string
	}{
		"an unknown authority":     {admin.Client{Addr: s.url, TLS: admin.TLS{CAFile: s.elsewhere.File}}, "set GENDAC_ADMIN_CA"},
		"another name":             {admin.Client{Addr: s.url, TLS: named}, "its certificate is for a1, 127.0.0.1 and not for b1: "},
		"no TLS to a TLS port":     {admin.Client{Addr: s.addr}, "it speaks TLS: put https:// before the address"},
		"TLS to a port without":    {admin.Client{Addr: admin.TLSPrefix + plain.Addr, TLS: named}, "it speaks no TLS: leave out https://"},
		"a file that is not there": {admin.Client{Addr: s.url, TLS: admin.TLS{CAFile: "none.pem"}}, "GENDAC_ADMIN_CA: open none.pem: no such file"},
		"half a certificate":       {admin.Client{Addr: s.url, TLS: admin.TLS{CertFile: s.ca.File}}, "GENDAC_ADMIN_CERT and GENDAC_ADMIN_KEY: "},
		"a token as plain text":    {admin.Client{Addr: "192.0.2.1:7400", Token: "ann.x"}, "a token crosses the network with TLS only"},
	} {
		err := c.client.Switchover(t.Context(), "pair")
		if !errors.Is(err, admin.ErrUnreachable) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if len(v.ordered) != 0 {
		t.Errorf("%d orders were given", len(v.ordered))
	}
}

// TestABrowserCannotBeLedToAMember that other machines reach: not by another name for its address, and not by a page of another site.
func TestABrowserCannotBeLedToAMember(t *testing.T) {
	s := secured(t, &vault{})
	c := s.client(t, "admin")
	for _, try := range []struct {
		host, origin, code string
	}{
		{"a1:7400", "", ""},
		{"192.0.2.1:80", "", ""},
		{"[2001:db8::1]:80", "", ""},
		{"a1:7400", "https://a1:7400", ""},
		{"a1:7400", "https://evil.example", "forbidden"},
		{"evil.example:7400", "https://evil.example:7400", "forbidden_host"},
		{"evil.example", "", "forbidden_host"},
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.url+rpcPath+"Control/Switchover", strings.NewReader(`{"unit":"pair"}`))
		if err != nil {
			t.Fatal(err)
		}
		r.Host = try.host
		r.Header.Set("Content-Type", "application/json")
		if try.origin != "" {
			r.Header.Set("Origin", try.origin)
		}
		status, body := fetch(t, c, r)
		if (status == http.StatusOK) != (try.code == "") || try.code != "" && !strings.Contains(dense(body), `"code":"`+try.code+`"`) {
			t.Errorf("%+v: %d %s", try, status, body)
		}
	}
}

// TestNobodyIsHeardWithoutTLSFromAnotherMachine, also if a program's own listener lets him in and his token is good.
func TestNobodyIsHeardWithoutTLSFromAnotherMachine(t *testing.T) {
	good, secret := newToken("good", admin.Admin, "ann", time.Now().Add(time.Hour))
	h := Handler(&vault{tokens: map[string]model.Token{"good": good}})
	for at, want := range map[string]int{"192.0.2.1": http.StatusForbidden, "127.0.0.1": http.StatusOK} {
		r := httptest.NewRequest(http.MethodPost, rpcPath+"Member/Status", strings.NewReader(`{}`))
		r = r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(at), Port: 7400}))
		r.Host = "localhost:7400"
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+secret)
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, r); w.Code != want {
			t.Errorf("at %s: %d %s", at, w.Code, w.Body)
		}
	}
}

// TestAReplacedCertificateIsShownToTheNextConnection, and an authority that is taken away counts no more on those that are open.
func TestAReplacedCertificateIsShownToTheNextConnection(t *testing.T) {
	s := secured(t, &vault{})
	c := s.client(t, "viewer")
	ask := func() int {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.url+rpcPath+"Member/Status?encoding=json&message={}", nil)
		if err != nil {
			t.Fatal(err)
		}
		status, _ := fetch(t, c, r)
		return status
	}
	if status := ask(); status != http.StatusOK {
		t.Errorf("before: %d", status)
	}
	after := s.elsewhere.Issue(t, "a1", local)
	for to, from := range map[string]string{s.files.CertFile: after.CertFile, s.files.KeyFile: after.KeyFile, s.files.CAFile: after.CAFile} {
		text, err := os.ReadFile(from)
		if err == nil {
			err = os.WriteFile(to, text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if changed, err := s.keys.Reload(); err != nil || !changed {
		t.Fatalf("reload: %t, %v", changed, err)
	}
	if status := ask(); status != http.StatusForbidden {
		t.Errorf("afterwards, on the connection that is open: %d", status)
	}
	s.ca = s.elsewhere
	if _, err := (admin.Client{Addr: s.url, TLS: s.tls(t, "viewer")}).Status(t.Context()); err != nil {
		t.Errorf("afterwards, with a certificate of the next authority: %v", err)
	}
}

// TestAMemberListensOnSeveralAddresses: whoever is on its machine needs no certificate, also when those of the others have ended.
func TestAMemberListensOnSeveralAddresses(t *testing.T) {
	s := secured(t, &vault{})
	socket := filepath.Join(t.TempDir(), "s")
	server := open(t, admin.UnixPrefix+socket, &vault{}, Also("0.0.0.0:0", "127.0.0.1:0"), Secured(s.keys), SocketGroup(fmt.Sprint(os.Getgid())))
	_, port, err := net.SplitHostPort(server.doors[1].Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	for addr, is := range map[string]error{server.Addr(): nil, server.doors[2].Addr().String(): nil, admin.TLSPrefix + "127.0.0.1:" + port: admin.ErrCertificate} {
		if _, err := (admin.Client{Addr: addr, TLS: s.tls(t, "")}).Status(t.Context()); !errors.Is(err, is) {
			t.Errorf("%s: %v", addr, err)
		}
	}
	used := server.doors[2].Addr().String()
	if _, err := Listen(admin.UnixPrefix+socket+"2", Also(used)); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("an address that is used: %v", err)
	}
	if _, err := os.Stat(socket + "2"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the other address was not given back: %v", err)
	}
}
