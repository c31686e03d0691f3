package remoting

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"
)

func quietPair(t *testing.T) (a, b quietSocket) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	end := func(conn net.Conn, err error) quietSocket {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		return quiet(conn).(quietSocket)
	}
	return end(net.Dial("tcp", l.Addr().String())), end(l.Accept())
}

func TestAQuietSocketCarriesMoreThanItsBuffersHold(t *testing.T) {
	a, b := quietPair(t)
	sent := make([]byte, 16<<20)
	var writing sync.WaitGroup
	defer writing.Wait()
	writing.Go(func() {
		defer a.Close()
		_, _ = rand.Read(sent)
		for rest, size := sent, 0; len(rest) > 0; size = min(2*size+1, len(rest)) {
			if n, err := a.Write(rest[:size]); n != size || err != nil {
				t.Errorf("wrote %d of %d: %v", n, size, err)
			}
			rest = rest[size:]
		}
	})
	if got, err := io.ReadAll(b); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("read %d bytes, %v", len(got), err)
	}
}

func TestAQuietSocketFailsAsAnOrdinaryOne(t *testing.T) {
	for want, cause := range map[error]func(own, peer *net.TCPConn){
		io.EOF:                 func(_, peer *net.TCPConn) { _ = peer.Close() },
		syscall.ECONNRESET:     func(_, peer *net.TCPConn) { _, _ = peer.SetLinger(0), peer.Close() },
		net.ErrClosed:          func(own, _ *net.TCPConn) { _ = own.Close() },
		os.ErrDeadlineExceeded: func(own, _ *net.TCPConn) { _ = own.SetDeadline(time.Now()) },
	} {
		a, b := quietPair(t)
		go cause(a.Conn.(*net.TCPConn), b.Conn.(*net.TCPConn))
		if _, err := a.Read(make([]byte, 1)); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		if _, err := a.Write([]byte{1}); err == nil && !errors.Is(want, io.EOF) {
			t.Errorf("a write succeeds after %v", want)
		}
	}
}

// Under the race detector this fails if only the kernel knows the order.
func TestWhatIsDoneBeforeAWriteHappensBeforeItsRead(t *testing.T) {
	a, b := quietPair(t)
	done := false
	go func() {
		done = true
		_, _ = a.Write([]byte{1})
	}()
	if _, err := b.Read(make([]byte, 1)); err != nil || !done {
		t.Errorf("%v, %v", done, err)
	}
}
