package adminserver

import (
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// maxBodies is how many bytes the bodies of all requests under way may have.
const maxBodies = 16 << 20

// bodies counts the bytes of bodies that requests under way have read.
type bodies struct{ held atomic.Int64 }

// metered counts the bytes that h reads until h returns. A read beyond the budget fails with ErrOverloaded. Of a request
// that says itself that it is too large nothing is kept.
func (b *bodies) metered(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength > maxMessage {
			_, _ = io.CopyN(io.Discard, r.Body, 4*maxMessage) // who is cut off while sending may not see the answer
			deny(w, r, fmt.Errorf("%w: the request has %d bytes, and may have %d", admin.ErrTooBig, r.ContentLength, maxMessage))
			return
		}
		m := &meter{ReadCloser: r.Body, all: b}
		defer func() { b.held.Add(-m.taken) }()
		r.Body = m
		h.ServeHTTP(w, r)
	})
}

// skipWithin bounds the wait for the body of a request that is refused.
const skipWithin = time.Second

// skipBody lets a client finish sending. If its connection were closed first, it would see a broken pipe instead of the refusal, and could
// not tell whether its order was carried out. Meanwhile the connection may lose its place to another.
func skipBody(w http.ResponseWriter, r *http.Request) {
	if r.ContentLength == 0 {
		return
	}
	if guest := guestOf(r.Context()); guest != nil {
		guest.setBusy(false)
		defer guest.setBusy(true)
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(skipWithin)) // else the server's own holds
	_, _ = io.CopyN(io.Discard, r.Body, maxMessage)
}

// A meter is the body of one request.
type meter struct {
	io.ReadCloser
	all   *bodies
	taken int64
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.ReadCloser.Read(p)
	if !m.all.take(int64(n)) {
		return 0, fmt.Errorf("%w: requests under way have more than %d bytes", admin.ErrOverloaded, maxBodies)
	}
	m.taken += int64(n)
	return n, err
}

// take counts n bytes if the budget has room for them. If it has not, it counts nothing.
func (b *bodies) take(n int64) bool {
	for {
		held := b.held.Load()
		if held+n > maxBodies {
			return false
		}
		if b.held.CompareAndSwap(held, held+n) {
			return true
		}
	}
}
