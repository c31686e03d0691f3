package adminserver

import (
	"cmp"
	"context"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// A gate says by what callers are known, and under which names they reach the member.
type gate struct {
	hosts  []string
	tokens bool // are wanted on a loopback address
	// own is the token of the member's user, on a system that cannot name the user of a connection. Elsewhere it is empty.
	own   string
	keys  *keyring.Ring // nil: no TLS
	ui    UI            // nil: no web page
	count counter       // nil: nobody counts
}

// An identity is who sends a request, and what that allows.
type identity struct {
	name   string // of a token or a certificate; empty: there is none
	access admin.Access
	err    error // why nothing is allowed

	isCaller bool // has Caller, which is no part of access

	// again checks the token or certificate as of now; nil if there is none. quick: that is cheap enough for each message.
	again func() identity
	quick bool
}

type identityKey struct{}

// identified finds out who sends a request, for the handlers behind it.
func (g gate) identified(backend Backend, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who := g.identify(backend, r)
		h.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), identityKey{}, who)))
	})
}

// identify looks at each request and not at each connection: a certificate may end, and a token may be revoked, while a connection is open.
func (g gate) identify(backend Backend, r *http.Request) identity {
	who := identity{access: admin.Admin}
	if access, is := r.Context().Value(forwardedKey{}).(admin.Access); is {
		who.access = access
	}
	var stranger error
	if guest := guestOf(r.Context()); guest != nil {
		who = granted("", guest.access)
		who.err, stranger = guest.refused, guest.stranger
	}
	if who.err != nil || isProbe(r.URL.Path) {
		return who
	}
	secret, has := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	tcp, isTCP := local.(*net.TCPAddr)
	switch {
	case r.TLS == nil && isTCP && !tcp.IP.IsLoopback(): // only a program with a listener of its own lets this happen
		return identity{err: fmt.Errorf("%w: this connection has no TLS, and other machines reach it", admin.ErrCertificate)}
	case has && g.isOwn(secret) && r.TLS == nil:
		return who
	case has:
		return revocable(true, func() identity { return byToken(backend, secret) })
	case r.TLS != nil && g.keys != nil:
		return revocable(false, func() identity { return byCertificate(g.keys.Keys().Authorities, r.TLS) })
	case g.tokens && (local == nil || local.Network() != "unix"):
		return identity{err: fmt.Errorf("%w: none was given: set GENDAC_TOKEN, or the header Authorization: Bearer SECRET", admin.ErrToken)}
	case g.own != "" && isTCP:
		return identity{err: fmt.Errorf("%w: none was given, and this system cannot name the user of a connection: "+
			"as the member's user, send the header \"Authorization: Bearer $(cat %s)\"", admin.ErrToken, localuser.SecretFile())}
	case stranger != nil:
		return identity{err: fmt.Errorf("%w: only the member's user and root need none (%s): set GENDAC_TOKEN, or the header Authorization: Bearer SECRET",
			admin.ErrToken, stranger.Error())}
	default:
		return who
	}
}

func (g gate) isOwn(token string) bool {
	return g.own != "" && subtle.ConstantTimeCompare([]byte(token), []byte(g.own)) == 1
}

// isProbe says whether a path tells no more than whether a member is well. Balancers and supervisors have no tokens.
func isProbe(path string) bool {
	return path == rpcPath+"Member/Ready" || !strings.HasPrefix(path, rpcPath) && !strings.HasPrefix(path, "/v1/") && !isUI(path)
}

// byCertificate is who has shown a certificate. Its authority says what he may do: those of the members say nothing about that.
func byCertificate(authorities *x509.CertPool, conn *tls.ConnectionState) identity {
	if conn == nil || len(conn.PeerCertificates) == 0 {
		return identity{err: fmt.Errorf("%w: none was given: set GENDAC_ADMIN_CERT and GENDAC_ADMIN_KEY, or GENDAC_TOKEN", admin.ErrCertificate)}
	}
	shown := conn.PeerCertificates[0]
	name := "certificate " + adminwire.Short(cmp.Or(shown.Subject.CommonName, "number "+shown.SerialNumber.String()), adminwire.MaxBy)
	if _, err := keyring.Verify(authorities, conn.PeerCertificates, x509.ExtKeyUsageClientAuth); err != nil {
		return identity{err: fmt.Errorf("%w: %s: %s", admin.ErrCertificate, name, whyNot(err))}
	}
	var all admin.Access
	for _, text := range keyring.Access(shown) {
		if access, err := admin.ParseAccess(text); err == nil {
			all = both(all, access)
		}
	}
	who := granted(name, all)
	if all == 0 {
		who.err = fmt.Errorf("%w: %s gives no access: have one issued with URI:gendac-access:viewer, caller, operator or admin in its subject alternative names", admin.ErrAccess, name)
	}
	return who
}

// whyNot says what to do about a certificate of a caller.
func whyNot(err error) string {
	var unknown x509.UnknownAuthorityError
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &unknown):
		return "it is signed by no authority of this member's --admin-ca"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "it has ended or not begun: " + invalid.Detail
	case errors.As(err, &invalid) && invalid.Reason == x509.IncompatibleUsage:
		return "it is not for clients: have one issued with extendedKeyUsage=clientAuth"
	default:
		return adminwire.Line(err)
	}
}

// tlsConfig takes the files as they are when a connection is made. It takes every certificate, so that the answer can say what is wrong with one;
// byCertificate judges it.
func (g gate) tlsConfig() *tls.Config {
	return &tls.Config{
		MinVersion:     tls.VersionTLS13,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return &g.keys.Keys().Cert, nil },
		ClientAuth:     tls.RequestClientCert, SessionTicketsDisabled: true,
		NextProtos: []string{"http/1.1"}, // one request at a time, as the bounds of the door count them
	}
}
