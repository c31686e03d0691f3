package adminserver

import (
	"fmt"
	"net"

	"github.com/gendac/gendac/cluster/admin"
)

// A peerRule says which users may use a Unix socket. The file's mode says the same; this also holds for connections that
// came before the mode was set, and on file systems that have none.
type peerRule struct {
	on  bool
	uid int
	gid int // -1: no group

	further map[int]admin.Access // of other groups, by their numbers
}

// credentials are the user and groups of the process at the other end of a Unix socket, from the kernel.
type credentials struct {
	uid    int
	groups []int
	pid    int // zero: the platform does not say who it is
}

// check returns who is at the other end of conn, as far as that is known, and what that process may do. The error matches ErrPeer if that is
// nothing.
func (p peerRule) check(conn net.Conn) (who credentials, access admin.Access, err error) {
	c, isUnix := conn.(*net.UnixConn)
	if !p.on || !isUnix {
		return who, admin.Admin, nil
	}
	who, known, err := peerOf(c)
	if err != nil {
		return who, 0, fmt.Errorf("%w: its credentials cannot be read: %w", admin.ErrPeer, err)
	}
	if !known {
		return who, admin.Admin, nil // the platform does not say; the file's mode decides
	}
	access, err = p.judge(who)
	return who, access, err
}

func (p peerRule) judge(who credentials) (access admin.Access, err error) {
	if who.uid == 0 || who.uid == p.uid {
		return admin.Admin, nil
	}
	for _, gid := range who.groups {
		if p.gid >= 0 && gid == p.gid {
			return admin.Admin, nil
		}
		access = both(access, p.further[gid])
	}
	if access == 0 {
		err = fmt.Errorf("%w: user %d is neither root, nor user %d, nor in a group of the socket", admin.ErrPeer, who.uid, p.uid)
	}
	return access, err
}
