package adminserver

import (
	"errors"
	"net"
	"testing"
)

// far is a socket on loopback that claims an address which other machines reach.
type far struct{ net.Listener }

func (far) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv6unspecified, Port: 7400} }

func TestAnInheritedSocketHasTheRulesOfItsAddress(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	addrs := WithAddrsOf([]string{"", l.Addr().String()}, []net.Listener{l, far{l}})
	if len(addrs) != 2 {
		t.Fatalf("addresses %q, want each once", addrs)
	}
	if _, err := Listen(addrs[1], Inherited(far{l})); !errors.Is(err, errNotLocal) {
		t.Errorf("without TLS: got %v, want %v", err, errNotLocal)
	}
	if _, err := Listen(addrs[0], Inherited(l)); err != nil {
		t.Errorf("the address that the socket occupies: %v", err)
	}
}
