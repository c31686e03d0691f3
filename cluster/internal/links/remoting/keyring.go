package remoting

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

// TLS names the files for mutual TLS. Both ends present CertFile, and accept certificates signed by CAFile. A certificate
// must be valid for client and server use, and name its member as a DNS name (subject alternative name); a name that is
// not ASCII goes into a URI, "gendac:" and the name, percent-encoded. A certificate speaks for the members that it names
// and for no others; one with the URI "gendac-type:TYPE" speaks for the admitted members of that open type alone. The common name and addresses mean nothing. The files are read again when they change.
type TLS = keyring.Files

// openKeys reads the files of a member, and checks all that peers will check. Without files it returns nil: plain TCP.
func openKeys(files *TLS, name string) (*keyring.Ring, error) {
	return openKeysAs(files, name, func(string) bool { return false })
}

// openKeysAs is openKeys for a member that may have the certificate of an open type.
func openKeysAs(files *TLS, name string, ownType func(string) bool) (*keyring.Ring, error) {
	if files == nil {
		return nil, nil
	}
	ring, err := keyring.Open(*files, func(k *keyring.Keys) error {
		if names := subjectsOf(k.Chain[0]); !speaksFor(names, name, nil) && !slices.ContainsFunc(keyring.Types(k.Chain[0]), ownType) {
			return &keyring.Error{Field: "CertFile", Path: files.CertFile, Problem: fmt.Sprintf(
				"names %q and not member %q: put it into the subject alternative names, as DNS:%s", names, name, name)}
		}
		for _, use := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
			signed, err := keyring.Verify(k.Authorities, k.Chain, use)
			if err != nil {
				return &keyring.Error{Field: "CertFile", Path: files.CertFile, Problem: err.Error()}
			}
			for _, c := range signed {
				if c.NotAfter.Before(k.End) {
					k.Begin, k.End = c.NotBefore, c.NotAfter
				}
			}
		}
		return nil
	})
	return ring, inConfig(err)
}

func (c Config) ownKeys() (*keyring.Ring, error) {
	return c.keysAs(func(openType string) bool { return openType == c.Type })
}

func (c Config) keysAs(ownType func(string) bool) (*keyring.Ring, error) {
	if c.TLS == nil && c.Secret.IsGiven() {
		return keyring.OpenSecret(c.Secret, c.Cluster)
	}
	return openKeysAs(c.TLS, c.Name, ownType)
}

// CheckTLS returns the error with which Start would refuse TLS or Secret for a member of this Name and Type.
func (c Config) CheckTLS() error {
	_, err := c.ownKeys()
	return err
}

// inConfig names the field of Config that has the file.
func inConfig(err error) error {
	if bad := (*keyring.Error)(nil); errors.As(err, &bad) {
		return &ConfigError{"TLS." + bad.Field, bad.Path, bad.Problem}
	}
	return err
}

// tlsConfig is what both directions have in common.
func tlsConfig(ring *keyring.Ring) *tls.Config {
	keys := ring.Keys()
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{keys.Cert}, SessionTicketsDisabled: true,
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: keys.Authorities,
	}
}

// An identity is the bounds of a connection and the names that its peer may use.
type identity struct {
	credentials.AuthInfo
	conn  *caller
	names []string // nil: any, without TLS or with a secret
}

// porter are the transport credentials of one direction. They take the files as they are when a connection is made.
type porter struct {
	credentials.TransportCredentials
	ring     *keyring.Ring
	ownUser  bool                     // see Config.OwnUser
	refused  func(net.Conn, error)    // is told why either end has refused the other
	peer     string                   // the member that is dialled; empty: any
	openType func(name string) string // see Config.OpenType
}

func (c Config) porter(ring *keyring.Ring, refused func(net.Conn, error)) porter {
	p := porter{TransportCredentials: insecure.NewCredentials(), ring: ring, ownUser: c.OwnUser, refused: refused}
	if ring != nil {
		p.TransportCredentials = credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13})
	}
	return p
}

// Clone returns p, which is never changed.
func (p porter) Clone() credentials.TransportCredentials { return p }

// ServerHandshake reads from the certificate for which members the other end may speak.
func (p porter) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if c, is := raw.(*caller); is {
		if err := c.awaitFirstByte(); err != nil {
			return nil, nil, err
		}
		if err := p.screen(c); err != nil {
			return nil, nil, err
		}
	}
	of := p.TransportCredentials
	if p.ring != nil {
		of = credentials.NewTLS(tlsConfig(p.ring))
	}
	conn, info, err := of.ServerHandshake(raw)
	if err != nil {
		p.noteHandshake(raw, err)
		return nil, nil, err
	}
	who := identity{AuthInfo: info}
	who.conn, _ = raw.(*caller)
	if secured, is := info.(credentials.TLSInfo); is && !p.ring.IsDerived() {
		who.names = subjectsOf(secured.State.PeerCertificates[0])
	}
	return conn, who, nil
}

// ClientHandshake checks that the dialled member answers.
func (p porter) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	raw = &clientConn{Conn: raw, porter: p}
	if p.ring == nil {
		return p.TransportCredentials.ClientHandshake(ctx, authority, raw)
	}
	cfg := tlsConfig(p.ring)
	cfg.InsecureSkipVerify = true // Go would look for the address in the certificate; we look for the member's name
	cfg.VerifyConnection = func(s tls.ConnectionState) error {
		_, err := keyring.Verify(cfg.ClientCAs, s.PeerCertificates, x509.ExtKeyUsageServerAuth)
		ours, theirs := keyring.ClusterOf(cfg.Certificates[0].Leaf), keyring.ClusterOf(s.PeerCertificates[0])
		switch names := subjectsOf(s.PeerCertificates[0]); {
		case err != nil && (ours != "" || theirs != ""):
			err = wrongSecret(ours, theirs)
			p.refused(raw, err)
			return err
		case err != nil:
			return fmt.Errorf("tls: the certificate at this address: %w", err)
		case !p.ring.IsDerived() && p.peer != "" && !speaksFor(names, p.peer, p.openType):
			return fmt.Errorf("tls: the certificate at this address names %s, not member %q", quoted(names), p.peer)
		}
		return nil
	}
	return credentials.NewTLS(cfg).ClientHandshake(ctx, authority, raw)
}

// wrongSecret takes the clusters that two certificates claim, at least one of which was derived from a secret.
func wrongSecret(ours, theirs string) error {
	switch {
	case ours == "":
		return untrusted("it has a secret, and this member has certificates")
	case theirs == "" || theirs == ours:
		return errOtherSecret
	default:
		return fmt.Errorf("%w: %w: this is cluster %s, not %s", keyring.ErrUntrusted, ErrOtherCluster, clipName(theirs), clipName(ours))
	}
}

func quoted(names []string) string {
	return fmt.Sprintf("%.200s", fmt.Sprintf("%q", strings.Join(names, ", ")))
}
