package admin

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// TLSPrefix begins an address of a member that speaks TLS: "https://10.0.0.1:7400".
const TLSPrefix = "https://"

// TLS is what a Client needs for an address with TLSPrefix. All of it can be empty. The files are PEM, and are read for every connection.
type TLS struct {
	CAFile            string // the authorities that members' certificates are signed by; default: those of the system
	CertFile, KeyFile string // the certificate of the client, if it has one
	Name              string // in the member's certificate; default: the host of the address
	// Secret is that of the cluster, as node.Config has it. It makes the client an admin. It is not used if a file is given.
	Secret string
}

// A neverSent request has done nothing. The text says what to do about that.
type neverSent struct{ text string }

// Error returns the text.
func (n *neverSent) Error() string { return n.text }

func (t TLS) config(host string) (*tls.Config, error) {
	if t.Secret != "" && t.CAFile+t.CertFile+t.KeyFile == "" {
		return configOfSecret(keyring.Secret{Text: t.Secret}, cmp.Or(t.Name, host))
	}
	cfg := &tls.Config{MinVersion: tls.VersionTLS13, ServerName: cmp.Or(t.Name, host)}
	if t.CertFile != "" || t.KeyFile != "" {
		cert, err := tls.LoadX509KeyPair(t.CertFile, t.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("the certificate to show there, GENDAC_ADMIN_CERT and GENDAC_ADMIN_KEY: %w", err)
		}
		cfg.Certificates = []tls.Certificate{cert}
	}
	if t.CAFile == "" {
		return cfg, nil
	}
	text, err := os.ReadFile(t.CAFile)
	if cfg.RootCAs = x509.NewCertPool(); err == nil && !cfg.RootCAs.AppendCertsFromPEM(text) {
		err = fmt.Errorf("%s holds no PEM certificate", t.CAFile)
	}
	if err != nil {
		return nil, fmt.Errorf("the authority of the member, GENDAC_ADMIN_CA: %w", err)
	}
	return cfg, nil
}

// configOfSecret takes the cluster's name from the member's certificate, which is believed only if it fits that name and the secret. A
// certificate of another kind needs an authority of the system, and the host's name.
func configOfSecret(secret keyring.Secret, host string) (*tls.Config, error) {
	if bad, isBad := errors.AsType[*keyring.Error](secret.Check()); isBad {
		return nil, errors.New(keyring.SecretVariable + " " + bad.Problem)
	}
	own := &tls.Certificate{}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, ServerName: host, InsecureSkipVerify: true, // VerifyConnection judges
		VerifyConnection: func(s tls.ConnectionState) error {
			cluster := keyring.ClusterOf(s.PeerCertificates[0])
			if cluster == "" {
				_, err := keyring.Verify(nil, s.PeerCertificates, x509.ExtKeyUsageServerAuth)
				return cmp.Or(err, s.PeerCertificates[0].VerifyHostname(host))
			}
			keys, err := secret.Keys(cluster)
			if err != nil {
				return err
			}
			if _, err := keyring.Verify(keys.Authorities, s.PeerCertificates, x509.ExtKeyUsageServerAuth); err != nil {
				return errors.New("it has another secret than " + keyring.SecretVariable)
			}
			own = &keys.Cert
			return nil
		},
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own, nil },
	}, nil
}

// secure makes TLS of a connection to addr. Nothing has been asked until it returns, so its errors are of type *neverSent.
func (t TLS) secure(ctx context.Context, conn net.Conn, addr string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(addr)
	cfg, err := t.config(host)
	if err != nil {
		conn.Close()
		return nil, &neverSent{err.Error()}
	}
	secured := tls.Client(conn, cfg)
	if err := secured.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, &neverSent{strange(err)}
	}
	return secured, nil
}

// strange says what to do when whoever answers has not proved to be the member.
func strange(err error) string {
	var unknown x509.UnknownAuthorityError
	var name x509.HostnameError
	var invalid x509.CertificateInvalidError
	var plain tls.RecordHeaderError
	var shown *tls.CertificateVerificationError
	switch {
	case errors.As(err, &shown) && keyring.ClusterOf(shown.UnverifiedCertificates[0]) != "":
		return "it has a secret: set " + keyring.SecretVariable + " to that, and no GENDAC_ADMIN_CA; for callers without the secret, the member needs --admin-cert"
	case errors.As(err, &unknown):
		return "its certificate is signed by an authority that is not known here: set GENDAC_ADMIN_CA to the file of the right one"
	case errors.As(err, &name):
		names := slices.Clone(name.Certificate.DNSNames)
		for _, ip := range name.Certificate.IPAddresses {
			names = append(names, ip.String())
		}
		return fmt.Sprintf("its certificate is for %s and not for %s: if that is the member that you mean, set GENDAC_ADMIN_NAME to the name in the certificate",
			adminwire.Short(cmp.Or(strings.Join(names, ", "), "nobody"), adminwire.MaxBy), name.Host)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "its certificate has ended or not begun: " + invalid.Detail + ": replace the files of the member's --admin-cert, or set the clock here"
	case errors.As(err, &plain):
		return "it speaks no TLS: leave out " + TLSPrefix
	default:
		return adminwire.Line(adminwire.RootCause(err))
	}
}

// token returns what the client shows. On a system that cannot name the user of a connection, the member's user has a secret for its loopback port.
func (c Client) token() string {
	host, _, _ := net.SplitHostPort(c.Addr)
	if c.Token == "" && adminwire.IsLoopback(host) && !localuser.CanCheck() {
		return localuser.StoredSecret()
	}
	return c.Token
}

// checkPlain refuses to send a token where others can read it.
func (s *stated) checkPlain(r *http.Request) error {
	if s.token != "" && r.URL.Scheme == "http" && !adminwire.IsLoopback(r.URL.Hostname()) {
		return &neverSent{"a token crosses the network with TLS only: put " + TLSPrefix + " before the address"}
	}
	return nil
}

// wantsTLS recognizes the answer of a server that was spoken to without TLS. It comes from Go's net/http, and has no headers.
func wantsTLS(r *http.Request, answer *http.Response) bool {
	return r.URL.Scheme == "http" && answer.StatusCode == http.StatusBadRequest && answer.ProtoMinor == 0 && len(answer.Header) == 0
}
