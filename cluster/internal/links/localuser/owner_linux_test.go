package localuser

import (
	"errors"
	"net"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func connected(t *testing.T, listen, dial string) (client, server *net.TCPConn) {
	t.Helper()
	l := rig.Must(net.Listen("tcp", net.JoinHostPort(listen, "0")))
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	client = rig.Must(net.Dial("tcp", net.JoinHostPort(dial, port))).(*net.TCPConn)
	server = rig.Must(l.Accept()).(*net.TCPConn)
	t.Cleanup(func() { _, _ = client.Close(), server.Close() })
	return client, server
}

func TestBothEndsKnowTheirOwnUser(t *testing.T) {
	for _, at := range [][2]string{{"127.0.0.1", "127.0.0.1"}, {"127.3.2.1", "127.3.2.1"}, {"", "127.0.0.1"}} {
		client, server := connected(t, at[0], at[1])
		rig.Check(t, client.CloseWrite()) // as a client does that has nothing more to say
		if err := errors.Join(Check(client), Check(server)); err != nil || !CanCheck() {
			t.Errorf("%v: %v", at, err)
		}
	}
}

func TestAnEndThatWasClosedIsNobodys(t *testing.T) {
	client, server := connected(t, "127.0.0.1", "127.0.0.1")
	rig.Check(t, client.Close())
	if err := Check(server); !errors.Is(err, errClosed) {
		t.Errorf("after a close: %v", err)
	}

	client, server = connected(t, "127.0.0.1", "127.0.0.1")
	rig.Check(t, errors.Join(client.SetLinger(0), client.Close()))
	l := rig.Must(net.Listen("tcp", server.RemoteAddr().String()))
	defer l.Close()
	if err := Check(server); !errors.Is(err, errClosed) {
		t.Errorf("after a reset, with a listener at its port: %v", err)
	}
}
