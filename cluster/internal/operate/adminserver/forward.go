package adminserver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// forwardable are the questions that members put to each other for a caller, besides the probes. None of them changes anything.
var forwardable = []string{"Member/Status", "Member/Overview", "Journal/Read", "Journal/Log", "Actors/Tree", "Activity/Groups"}

// A letter is a question that one member puts to another for a caller.
type letter struct {
	Method string       `json:"method"`
	Path   string       `json:"path"`
	Query  string       `json:"query,omitempty"`
	Type   string       `json:"type,omitempty"`
	Body   []byte       `json:"body,omitempty"`
	Access admin.Access `json:"access,omitempty"` // the caller's access
}

// forwardedKey has the access of the caller in the context of a forwarded question.
type forwardedKey struct{}

// A reply is what the other member says.
type reply struct {
	Status int    `json:"status"`
	Type   string `json:"type"`
	Body   []byte `json:"body"`
	Query  bool   `json:"query,omitempty"` // always true: without it, a member of 0.8 distrusts the answer to ?lag=
}

// forwarding passes requests for other members on to them.
func forwarding(backend Backend, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		member := r.Header.Get(adminwire.HeaderMember)
		if member == "" || member == backend.Name() {
			h.ServeHTTP(w, r)
			return
		}
		answer, err := forward(r, backend, member)
		if err != nil {
			deny(w, r, err)
			return
		}
		w.Header().Set("Content-Type", answer.Type)
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(answer.Status)
		_, _ = w.Write(answer.Body) // fails only when the client is gone
	})
}

func forward(r *http.Request, backend Backend, member string) (answer reply, err error) {
	if !canForward(r.URL.Path) {
		return answer, fmt.Errorf("%w: %s: %s answers this only for itself", admin.ErrBadRequest, adminwire.HeaderMember, backend.Name())
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return answer, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	question, err := json.Marshal(letter{Method: r.Method, Path: r.URL.Path, Query: r.URL.RawQuery, Type: r.Header.Get("Content-Type"), Body: body, Access: identityOf(r.Context()).access})
	if err != nil {
		return answer, err
	}
	ctx, cancel := shortened(r.Context())
	defer cancel()
	text, err := backend.Forward(ctx, member, question)
	if err := cmp.Or(identityOf(ctx).revoked(), err); err != nil {
		return answer, err
	}
	if err := json.Unmarshal(text, &answer); err != nil || answer.Status < http.StatusOK {
		return answer, fmt.Errorf("%w: %s has sent no answer of this API", admin.ErrSilent, member)
	}
	return answer, nil
}

// canForward says whether members answer a path for each other's callers.
func canForward(path string) bool {
	procedure, is := strings.CutPrefix(path, rpcPath)
	return is && slices.Contains(forwardable, procedure) || !is && !strings.HasPrefix(path, "/v1/") && !isUI(path)
}

// Forwarded returns the handler for requests that other members forward. It serves only calls that change nothing.
func Forwarded(backend Backend) func(ctx context.Context, question []byte) ([]byte, error) {
	h := Handler(backend)
	return func(ctx context.Context, question []byte) ([]byte, error) {
		var l letter
		if err := json.Unmarshal(question, &l); err != nil || !canForward(l.Path) {
			return nil, fmt.Errorf("%w: it is no question that members forward", admin.ErrBadRequest)
		}
		ctx = context.WithValue(ctx, forwardedKey{}, l.Access)
		r, err := http.NewRequestWithContext(ctx, l.Method, "http://localhost/", bytes.NewReader(l.Body))
		if err != nil {
			return nil, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
		}
		r.URL.Path, r.URL.RawQuery, r.Host = l.Path, l.Query, "" // no browser has sent it
		r.Header.Set("Content-Type", l.Type)
		w := &page{header: http.Header{}, status: http.StatusOK}
		h.ServeHTTP(w, r)
		if w.full {
			return nil, fmt.Errorf("%w: the answer has more than %d bytes", admin.ErrTooBig, maxForwarded)
		}
		return json.Marshal(reply{Status: w.status, Type: w.header.Get("Content-Type"), Body: w.body.Bytes(), Query: true})
	}
}

// maxForwarded is how many bytes a forwarded answer may have. Members take 8 MiB from each other, where it has a third more.
const maxForwarded = 5 << 20

// A page keeps an answer.
type page struct {
	header http.Header
	status int
	body   bytes.Buffer
	full   bool // it would have become too large
}

func (p *page) Header() http.Header { return p.header }

func (p *page) WriteHeader(status int) { p.status = status }

func (p *page) Write(b []byte) (int, error) {
	if p.full = p.full || p.body.Len()+len(b) > maxForwarded; p.full {
		return 0, admin.ErrTooBig
	}
	return p.body.Write(b)
}

// askMember calls a procedure for viewers on another member.
func askMember(ctx context.Context, backend Backend, member, procedure string, request, response proto.Message) error {
	body, err := proto.Marshal(request)
	if err != nil {
		return err
	}
	question, err := json.Marshal(letter{Method: http.MethodPost, Path: rpcPath + procedure, Type: "application/proto", Body: body, Access: admin.Viewer})
	if err != nil {
		return err
	}
	text, err := backend.Forward(ctx, member, question)
	if err != nil {
		return err
	}
	var answer reply
	if json.Unmarshal(text, &answer) != nil || answer.Status != http.StatusOK || proto.Unmarshal(answer.Body, response) != nil {
		return fmt.Errorf("%w: %s has not answered %s", admin.ErrSilent, member, procedure)
	}
	return nil
}
