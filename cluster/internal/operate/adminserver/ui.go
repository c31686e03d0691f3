package adminserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// A Visitor is who has sent a request to the web page.
type Visitor struct {
	// Client calls the API in process, with the credentials of the request, until that is answered. The API checks and records each call as
	// if the visitor had sent it.
	Client admin.Client
	Who    string // as the audit names the visitor
	Access admin.Access
}

// A UI answers the requests under UIPath. It gets only those of callers that have viewer access at least.
type UI func(w http.ResponseWriter, r *http.Request, v Visitor)

// WithUI has the server answer with a web page under UIPath.
func WithUI(ui UI) Option { return func(o *options) { o.ui = ui } }

func isUI(path string) bool { return strings.HasPrefix(path, admin.UIPath) }

func browserAtRoot(r *http.Request) bool {
	return r.URL.Path == "/" && strings.Contains(r.Header.Get("Accept"), "text/html")
}

const refusalPage = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1"><title>No access · gendac</title></head>
<body><main><h1>No access</h1><p role="alert">%s</p><p>%s</p></main></body></html>
`

// refuseVisitor tells a person why the page is not shown. The answer has no style, because the style sheet would be refused too.
func refuseVisitor(w http.ResponseWriter, err error) {
	refusal, status := refusalOf(err)
	advice := "Nothing was changed."
	if errors.Is(err, admin.ErrToken) || errors.Is(err, admin.ErrCertificate) {
		advice = "Ask an admin for a new token (gendac token create), put it into GENDAC_TOKEN, and run gendac ui again."
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	fmt.Fprintf(w, refusalPage, html.EscapeString(strings.TrimPrefix(refusal.Text, "admin: ")), advice)
}

// visited gives each request to ui, with a client of api.
func visited(ui UI, backend Backend, api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who, _ := r.Context().Value(identityKey{}).(identity)
		name := callerOf(r).Who
		client := admin.Client{Addr: backend.Name(), By: adminwire.Short(cmp.Or(said(r.Header.Get(adminwire.HeaderBy)), name), adminwire.MaxBy)}.Via(&inProcess{api, r})
		ui(steady(w), r, Visitor{Client: client, Who: name, Access: who.access})
	})
}

// inProcess carries calls to the API as if they had come on the connection of another request.
type inProcess struct {
	api    http.Handler
	origin *http.Request
}

// RoundTrip implements http.RoundTripper.
func (p *inProcess) RoundTrip(call *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancel(p.origin.Context()) // its values say who has connected
	r := call.Clone(ctx)
	r.Host, r.RemoteAddr, r.TLS = p.origin.Host, p.origin.RemoteAddr, p.origin.TLS
	r.Header["Authorization"] = p.origin.Header["Authorization"]
	if r.Body == nil {
		r.Body = http.NoBody
	}
	body, pipe := io.Pipe()
	w := &pipedAnswer{header: http.Header{}, pipe: pipe, begun: make(chan *http.Response, 1)}
	unwatch := context.AfterFunc(call.Context(), func() {
		_ = pipe.CloseWithError(call.Context().Err()) // it never fails
		cancel()
	})
	go func() {
		defer cancel()
		defer unwatch()
		defer r.Body.Close()
		defer w.end()
		p.api.ServeHTTP(w, r)
	}()
	select {
	case answer := <-w.begun:
		answer.Body, answer.Request = body, call
		return answer, nil
	case <-call.Context().Done():
		return nil, call.Context().Err()
	}
}

// A pipedAnswer is read while it is written.
type pipedAnswer struct {
	header http.Header
	pipe   *io.PipeWriter
	begun  chan *http.Response
	sent   bool // the header is
}

func (a *pipedAnswer) Header() http.Header { return a.header }

func (a *pipedAnswer) Flush() { a.WriteHeader(http.StatusOK) }

func (a *pipedAnswer) WriteHeader(status int) {
	if !a.sent {
		a.sent = true
		a.begun <- &http.Response{StatusCode: status, ProtoMajor: 1, ProtoMinor: 1, Header: a.header.Clone(), ContentLength: -1}
	}
}

func (a *pipedAnswer) Write(b []byte) (int, error) {
	a.Flush()
	return a.pipe.Write(b)
}

// end is deferred. As in net/http, a handler that panics ends its answer and not the member.
func (a *pipedAnswer) end() {
	var err error
	if p := recover(); p != nil {
		err = fmt.Errorf("%w: %v", admin.ErrInternal, p)
		a.WriteHeader(http.StatusInternalServerError)
	}
	a.Flush()
	_ = a.pipe.CloseWithError(err) // it never fails
}
