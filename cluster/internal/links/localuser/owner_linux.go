package localuser

import (
	"encoding/binary"
	"errors"
	"net"
	"net/netip"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// These are inet_diag_sockid, inet_diag_req_v2 and inet_diag_msg of sock_diag(7). Netlink's own SocketGet does not serve: it walks all
// sockets, and compares only their ports.
type (
	socketID struct {
		OwnPort, PeerPort [2]byte
		Own, Peer         [16]byte
		Interface         uint32
		Cookie            [2]uint32
	}
	socketQuery struct {
		Family, Protocol, Extensions, _ uint8
		States                          uint32
		ID                              socketID
	}
	socketReport struct {
		Family, State, Timer, Retransmits uint8
		ID                                socketID
		Expires, Unread, Unsent           uint32
		UID, Inode                        uint32
	}
)

var errClosed = errors.New("no process has that end of the connection")

// ownerOf returns the user of the socket that has one address, and is connected to another.
func ownerOf(own, peer netip.AddrPort) (uid int, err error) {
	query := socketQuery{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, States: ^uint32(0)}
	if own.Addr().Unmap().Is4() {
		query.Family = unix.AF_INET
	}
	id := &query.ID
	id.Cookie = [2]uint32{nl.TCPDIAG_NOCOOKIE, nl.TCPDIAG_NOCOOKIE}
	binary.BigEndian.PutUint16(id.OwnPort[:], own.Port())
	binary.BigEndian.PutUint16(id.PeerPort[:], peer.Port())
	copy(id.Own[:], own.Addr().Unmap().AsSlice())
	copy(id.Peer[:], peer.Addr().Unmap().AsSlice())
	report, err := ask(query)
	switch {
	case errors.Is(err, unix.ENOENT):
		return 0, errClosed
	case err != nil:
		return 0, err
	case report.Inode == 0: // the kernel reports a socket that was closed as root's
		return 0, errClosed
	case report.ID.PeerPort != id.PeerPort: // without such a connection, it reports a listener at that port
		return 0, errClosed
	}
	return int(report.UID), nil
}

func ask(query socketQuery) (report socketReport, err error) {
	request := nl.NewNetlinkRequest(nl.SOCK_DIAG_BY_FAMILY, 0)
	if request.RawData, err = binary.Append(nil, binary.NativeEndian, query); err != nil {
		return report, err
	}
	answers, err := request.Execute(unix.NETLINK_INET_DIAG, nl.SOCK_DIAG_BY_FAMILY)
	if err != nil {
		return report, err
	}
	if len(answers) == 0 {
		return report, errClosed
	}
	_, err = binary.Decode(answers[0], binary.NativeEndian, &report)
	return report, err
}

// namesOwners asks for a socket that exists. Sandboxes such as gVisor may lack sock_diag.
func namesOwners() bool {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return false
	}
	defer func() { _ = l.Close() }()
	at, _ := l.Addr().(*net.TCPAddr)
	_, err = ownerOf(at.AddrPort(), netip.AddrPortFrom(netip.IPv4Unspecified(), 0))
	return err == nil
}
