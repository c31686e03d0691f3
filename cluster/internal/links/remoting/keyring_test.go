package remoting

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

// TestAMemberStartsOnlyWithItsOwnCertificate: what its peers would refuse is refused at start, by name.
func TestAMemberStartsOnlyWithItsOwnCertificate(t *testing.T) {
	ca, other := keyringtest.New(t), keyringtest.New(t)
	mixed := ca.Issue(t, "a")
	mixed.CAFile = other.File
	for what, c := range map[string]struct {
		files   *TLS
		problem string // "" if it starts
	}{
		"its own":             {ca.Issue(t, "a"), ""},
		"one of several":      {ca.Issue(t, "", func(c *x509.Certificate) { c.DNSNames = []string{"b", "a"} }), ""},
		"of another member":   {ca.Issue(t, "w"), `names ["w"] and not member "a"`},
		"a common name only":  {ca.Issue(t, "a", func(c *x509.Certificate) { c.DNSNames = nil }), `put it into the subject alternative names, as DNS:a`},
		"a wildcard":          {ca.Issue(t, "*"), `names ["*"]`},
		"in capital letters":  {ca.Issue(t, "A"), `names ["A"]`},
		"ended":               {ca.Issue(t, "a", func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Second) }), "expired"},
		"for servers only":    {ca.Issue(t, "a", func(c *x509.Certificate) { c.ExtKeyUsage = c.ExtKeyUsage[1:] }), "key usage"},
		"of another CA":       {mixed, "unknown authority"},
		"without its CA file": {&TLS{CertFile: mixed.CertFile, KeyFile: mixed.KeyFile, CAFile: "none.pem"}, "no such file"},
	} {
		r, err := Start(quietSystem(), Config{Name: "a", Cluster: "test", TLS: c.files})
		if r != nil {
			_ = r.Stop(t.Context())
		}
		var bad *ConfigError
		if c.problem == "" && err != nil || c.problem != "" && (!errors.As(err, &bad) || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: %v, want %q", what, err, c.problem)
		}
	}
}

// TestACertificateEndsWithTheFirstAuthorityThatItNeeds: one authority vouches for servers and another for clients, and a member
// is both.
func TestACertificateEndsWithTheFirstAuthorityThatItNeeds(t *testing.T) {
	ca := keyringtest.New(t)
	files := ca.Issue(t, "a")
	soon, late := time.Now().Add(time.Hour).Truncate(time.Second), time.Now().Add(90*24*time.Hour).Truncate(time.Second)
	for use, other := range map[x509.ExtKeyUsage]x509.ExtKeyUsage{
		x509.ExtKeyUsageServerAuth: x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageClientAuth: x509.ExtKeyUsageServerAuth,
	} {
		var roots []byte
		for i, root := range []struct {
			use x509.ExtKeyUsage
			end time.Time
		}{{use, soon}, {other, late}} {
			tmpl := &x509.Certificate{
				SerialNumber: big.NewInt(int64(10 + i)), Subject: ca.Cert.Subject, NotAfter: root.end, ExtKeyUsage: []x509.ExtKeyUsage{root.use},
				IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
			}
			der, err := x509.CreateCertificate(rand.Reader, tmpl, tmpl, &ca.Key.PublicKey, ca.Key)
			if err != nil {
				t.Fatal(err)
			}
			roots = append(roots, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
		}
		if err := os.WriteFile(files.CAFile, roots, 0o600); err != nil {
			t.Fatal(err)
		}
		ring, err := openKeys(files, "a")
		if err != nil {
			t.Fatal(err)
		}
		if end := ring.Keys().End; !end.Equal(soon) {
			t.Errorf("the authority for use %v ends at %v, and the certificate is said to end at %v", use, soon, end)
		}
	}
}

func TestANameThatIsNotASCIIIsAURI(t *testing.T) {
	ca := keyringtest.New(t)
	uri := func(name string) *TLS {
		return ca.Issue(t, "", func(c *x509.Certificate) {
			c.DNSNames, c.URIs = nil, []*url.URL{{Scheme: "gendac", Opaque: url.PathEscape(name)}}
		})
	}
	a, b := startNode(t, Config{Name: "ä/1", TLS: uri("ä/1")}), startNode(t, Config{Name: "☃", TLS: uri("☃")})
	acquaint(a, b)
	a.await(t, "up ☃")
	b.await(t, "up ä/1")
}

// TestACertificateSpeaksForItsMemberOnly: the witness has a good certificate, and says that it is a.
func TestACertificateSpeaksForItsMemberOnly(t *testing.T) {
	ca := keyringtest.New(t)
	a, b := startNode(t, Config{Name: "a", TLS: ca.Issue(t, "a")}), startNode(t, Config{Name: "b", TLS: ca.Issue(t, "b")})
	acquaint(a, b)
	a.await(t, "up b")
	b.await(t, "up a")
	w, err := openKeys(ca.Issue(t, "w"), "w")
	if err != nil {
		t.Fatal(err)
	}
	conn, err := grpc.NewClient("passthrough:///"+b.Addr(), grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{w.Keys().Cert}, RootCAs: w.Keys().Authorities, ServerName: "b",
	})))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	s, err := wire.Open(ctx, conn)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Send(connectRequest("127.0.0.1:1")); err != nil {
		t.Fatal(err)
	}
	for i, kind := range []string{"say", kindBye, kindHello, kindPing, kindReplaced, kindProcess} {
		e := envelopeFrom("a", func(e *process.Envelope) {
			e.Kind, e.FromIncarnation, e.ToIncarnation = kind, a.cfg.Incarnation, b.cfg.Incarnation
		})
		if err := s.Send(batchOf(envelopeType, ShellName, marshal(t, e), nil)); err != nil {
			t.Fatal(err)
		}
		b.awaitStats(t, kind, func(s Stats) bool { return s.Refused == uint64(i+1) })
	}
	stillTalks(t, a, b, "the witness")
	if slices.Contains(b.notes(), "a: boo") {
		t.Error("the witness spoke for a")
	}
}

// TestWhoeverAnswersMustBeTheMemberThatIsDialled: another member with a good certificate listens where b was.
func TestWhoeverAnswersMustBeTheMemberThatIsDialled(t *testing.T) {
	ca := keyringtest.New(t)
	a, w := startNode(t, Config{Name: "a", TLS: ca.Issue(t, "a")}), startNode(t, Config{Name: "w", TLS: ca.Issue(t, "w")})
	w.Open()
	a.SetPeers(map[string]string{"b": w.Addr()})
	a.Open()
	a.awaitStats(t, "a connection is given up", func(s Stats) bool { return s.Failures > 1 })
	if len(a.notes())+len(w.notes()) != 0 {
		t.Errorf("told %q and %q", a.notes(), w.notes())
	}
}

// TestCertificatesAreReadAgainWhenTheyChange: an authority is replaced without a stop, as the documentation says.
func TestCertificatesAreReadAgainWhenTheyChange(t *testing.T) {
	ca, next := keyringtest.New(t), keyringtest.New(t)
	first, second := ca.Issue(t, "a"), next.Issue(t, "b")
	first.CAFile = first.CertFile + ".ca"
	put := func(to string, from ...string) {
		t.Helper()
		var all [][]byte
		for _, f := range from {
			text, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, text)
		}
		if err := os.WriteFile(to, bytes.Join(all, nil), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	put(first.CAFile, ca.File)
	second.CAFile = second.CertFile + ".ca"
	put(second.CAFile, ca.File, next.File)
	a, b := startNode(t, Config{Name: "a", TLS: first, poll: time.Millisecond}), startNode(t, Config{Name: "b", TLS: second})
	acquaint(a, b)
	a.awaitStats(t, "b's authority is unknown", func(s Stats) bool { return s.Failures > 0 })

	if err := os.WriteFile(first.CAFile, []byte("half a fi"), 0o600); err != nil {
		t.Fatal(err)
	}
	var bad *ConfigError
	if err := a.Reload(); !errors.As(err, &bad) || bad.Field != "TLS.CAFile" {
		t.Errorf("a file that is no good: %v", err)
	}
	put(first.CAFile, ca.File, next.File)
	a.await(t, "up b")
	b.await(t, "up a")

	if p := a.Problem(); p != "" {
		t.Errorf("a certificate that is new: %q", p)
	}
	soon := ca.Issue(t, "a", func(c *x509.Certificate) {
		c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(time.Minute)
	})
	put(first.KeyFile, soon.KeyFile) // between the two the files do not fit
	put(first.CertFile, soon.CertFile)
	eventually(t, "the end is seen", func() bool { return strings.Contains(a.Problem(), "ends at") })
	stillTalks(t, a, b, "new files")
}
