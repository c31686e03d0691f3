package adminserver

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

const (
	maxStreams = 32 // answers that take as long as their readers like, at once
)

// streams are the answers of one server that take as long as their readers like.
type streams struct {
	slots  chan struct{} // one token for each that runs
	ending context.Context
}

// enter takes a place for a stream. Its context ends with the server too, and with the credentials of its caller.
func (s *streams) enter(ctx context.Context) (within context.Context, leave func(), err error) {
	select {
	case s.slots <- struct{}{}:
	default:
		return nil, nil, fmt.Errorf("%w: %d streams run already", admin.ErrOverloaded, maxStreams)
	}
	within, cancel := context.WithCancelCause(ctx)
	watched := context.AfterFunc(s.ending, func() { cancel(admin.ErrStopping) })
	go identityOf(ctx).watch(within, cancel)
	return within, func() {
		watched()
		cancel(nil)
		<-s.slots
	}, nil
}

// A steadyMux gives each piece of an answer its own deadline: a stream may last, and its reader may not stop reading.
type steadyMux struct{ *http.ServeMux }

func (m steadyMux) Handle(pattern string, h http.Handler) {
	if strings.HasSuffix(pattern, "/") { // any other procedure
		h = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			deny(w, r, connect.Errorf(connect.CodeUnimplemented, "%s: this member has no such procedure", r.URL.Path))
		})
	}
	m.ServeMux.Handle(pattern, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.ServeHTTP(steady(w), r)
	}))
}

func steady(w http.ResponseWriter) *steadyWriter {
	return &steadyWriter{ResponseWriter: w, control: http.NewResponseController(w)}
}

type steadyWriter struct {
	http.ResponseWriter
	control *http.ResponseController
}

func (s *steadyWriter) Write(b []byte) (int, error) {
	s.wait()
	return s.ResponseWriter.Write(b)
}

// Flush implements http.Flusher.
func (s *steadyWriter) Flush() {
	s.wait()
	_ = s.control.Flush() // the next write fails too
}

// wait sets the deadline. It fails where the connection has none, as in tests without one.
func (s *steadyWriter) wait() { _ = s.control.SetWriteDeadline(time.Now().Add(adminwire.StreamStall)) }
