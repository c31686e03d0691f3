//go:build process && linux

package netnstest

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

func TestAShapedNetworkIsSlowAndCanBeCut(t *testing.T) {
	n, err := New("a", "b")
	if errors.Is(err, ErrNotPermitted) && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(err)
	defer func() { must(n.Close()) }()
	const rtt = 40 * time.Millisecond
	must(n.Shape(rtt, 1e6))
	var listener net.Listener
	must(n.within("b", func() error { listener, err = net.Listen("tcp", n.Addr("b")); return err }))
	defer listener.Close()

	var a net.Conn
	began := time.Now()
	must(n.within("a", func() error { a, err = net.DialTimeout("tcp", n.Addr("b"), time.Minute); return err }))
	defer a.Close()
	if took := time.Since(began); took < rtt {
		t.Errorf("a round trip took %v", took)
	}
	b, err := listener.Accept()
	must(err)
	defer b.Close()
	transfer := func(bytes int64, limit time.Duration) error {
		go func() { _, _ = a.Write(make([]byte, bytes)) }()
		must(b.SetDeadline(time.Now().Add(limit)))
		_, err := io.CopyN(io.Discard, b, bytes)
		return err
	}
	must(transfer(80_000, time.Minute))
	if took := time.Since(began); took < 500*time.Millisecond {
		t.Errorf("80 kB took %v at 1 Mbit/s", took)
	}
	must(n.Inbound("b"))
	if transfer(1, 5*rtt) == nil {
		t.Error("a byte has crossed the cut")
	}
}
