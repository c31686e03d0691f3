// Package localuser keeps the other users of a machine away from a loopback port. Linux names the user at the other end of a connection.
// Other systems do not, and there a user's processes share a secret in a file.
package localuser

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
)

// ErrOther is what Check wraps for a process of another user.
var ErrOther = errors.New("another user of this machine")

// Check returns nil if the other end of a TCP connection belongs to this process's user or to root. That end must be open, and if it is
// the listening one, it must have accepted the connection.
func Check(conn net.Conn) error {
	own, isTCP := conn.LocalAddr().(*net.TCPAddr)
	peer, _ := conn.RemoteAddr().(*net.TCPAddr)
	if !isTCP {
		return errors.ErrUnsupported
	}
	uid, err := ownerOf(peer.AddrPort(), own.AddrPort())
	switch {
	case err != nil:
		return fmt.Errorf("the user at %s is not known: %w", peer, err)
	case uid != 0 && uid != os.Geteuid():
		return fmt.Errorf("%w, with the id %d", ErrOther, uid)
	}
	return nil
}

// CanCheck reports whether this system can name a peer's user. Tests replace it.
var CanCheck = sync.OnceValue(namesOwners)
