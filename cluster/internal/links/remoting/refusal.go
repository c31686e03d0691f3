package remoting

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
)

// A member that refuses a connection before TLS or HTTP/2 has begun says why in one line, so that both ends can log the reason. Neither
// protocol begins like that line. The line proves nothing, and is good only for an error.
const (
	wantsTLS     = "gendac refuses: no TLS\n"
	wantsPlain   = "gendac refuses: TLS\n"
	wantsOwnUser = "gendac refuses: user\n"
)

const (
	firstOfTLS = 0x16 // the type of a record of the handshake

	// lingerFor is how long a refused connection is drained. A close with unread bytes is a reset, which could hide the refusal.
	lingerFor   = time.Second
	lingerBytes = 4 << 10
)

const sameSecret = "give all members the same " + keyring.SecretVariable + " or --secret-file"

// The reasons of a refusal. Each speaks of the other end.
var (
	errLacksSecret = untrusted("it has neither a secret nor certificates: " + sameSecret)
	errHasSecret   = untrusted("it has a secret or certificates, and this member has neither: " + sameSecret)
	errOtherSecret = untrusted("it has another secret, or certificates: " + sameSecret)
	errOnlyOwnUser = untrusted("it runs as another user, and without a secret accepts only its own: " + sameSecret)
	errElsewhere   = untrusted("it is beyond loopback, and this member has no secret: " + sameSecret)
)

func untrusted(why string) error { return fmt.Errorf("%w: %s", keyring.ErrUntrusted, why) }

// screen refuses a caller that speaks the wrong protocol or is of the wrong user, after its first byte.
func (p porter) screen(c *caller) error {
	speaksTLS := c.unread[0] == firstOfTLS
	switch {
	case p.ring != nil && !speaksTLS:
		return p.turnAway(c, wantsTLS, errLacksSecret)
	case p.ring == nil && speaksTLS:
		return p.turnAway(c, wantsPlain, errHasSecret)
	case p.ring != nil || !p.ownUser:
		return nil
	}
	err := localuser.Check(c)
	if errors.Is(err, localuser.ErrOther) {
		return p.turnAway(c, wantsOwnUser, otherUser(err))
	}
	return err
}

func otherUser(err error) error { return untrusted("it runs as " + err.Error() + ": " + sameSecret) }

func (p porter) turnAway(c *caller, line string, why error) error {
	p.refused(c, why)
	_ = c.SetDeadline(time.Now().Add(lingerFor)) // the rest is a courtesy
	_, _ = io.WriteString(c, line)
	_, _ = io.CopyN(io.Discard, c, lingerBytes)
	return why
}

// noteHandshake reports the error of an accepted connection if one end has rejected the other's certificate.
func (p porter) noteHandshake(conn net.Conn, err error) {
	_, isOurs := errors.AsType[*tls.CertificateVerificationError](err)
	alert, isNet := errors.AsType[*net.OpError](err)
	switch isRejected := isOurs || (isNet && alert.Op == "remote error"); {
	case !isRejected:
	case p.ring.IsDerived():
		p.refused(conn, untrusted("it has another secret or cluster name, or certificates: "+sameSecret))
	default:
		p.refused(conn, fmt.Errorf("%w: %w", keyring.ErrUntrusted, err))
	}
}

// A clientConn is a connection that this member has dialled. Its first Read fails if the peer sends a refusal, or runs as the wrong user.
type clientConn struct {
	net.Conn
	porter  porter
	hasRead bool
}

func (c *clientConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.hasRead || n == 0 {
		return n, err
	}
	c.hasRead = true
	if why := c.judge(b[:n]); why != nil {
		if errors.Is(why, keyring.ErrUntrusted) {
			c.porter.refused(c, why)
		}
		return 0, why
	}
	return n, err
}

// judge looks at the peer's first bytes, and at its user. The kernel names that user only after the peer has accepted the connection.
func (c *clientConn) judge(first []byte) error {
	isPlain := c.porter.ring == nil
	switch {
	case bytes.HasPrefix(first, []byte(wantsTLS)):
		return errHasSecret
	case bytes.HasPrefix(first, []byte(wantsPlain)), !isPlain && first[0] == 0: // a member of 0.8 answers in HTTP/2
		return errLacksSecret
	case bytes.HasPrefix(first, []byte(wantsOwnUser)):
		return errOnlyOwnUser
	case !isPlain || !c.porter.ownUser:
		return nil
	}
	if at, isTCP := c.RemoteAddr().(*net.TCPAddr); isTCP && !at.IP.IsLoopback() {
		return errElsewhere
	}
	err := localuser.Check(c)
	if errors.Is(err, localuser.ErrOther) {
		return otherUser(err)
	}
	return err
}

// refusedCaller logs a refusal of a connection that this member has accepted.
func (r *Remoting) refusedCaller(conn net.Conn, why error) {
	r.stats.refused.Add(1)
	if host := hostOf(conn.RemoteAddr()); r.warn.allow("untrusted " + host) {
		r.log.Warn("a process is not let in", slog.String("addr", host), slog.Any("err", why))
	}
}

// refusedPeer logs a refusal of a connection that this member has dialled.
func (r *Remoting) refusedPeer(conn net.Conn, why error) {
	if addr := conn.RemoteAddr().String(); r.warn.allow("untrusted " + addr) {
		r.log.Warn("cannot connect", slog.String("addr", addr), slog.Any("err", why))
	}
}
