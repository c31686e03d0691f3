package adminserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/descriptors"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

const (
	// callProcedure is the name of that path in the audit and in metrics.
	callProcedure = "Entities/Call"
	// maxCalls bounds the calls of entities under way through one member; fewer if the process may have few descriptors. Each address
	// has that many places for connections in addition to maxConnections, so callers never take those of operators and probes.
	maxCalls = 512
)

// A callsBackend is a Backend that can call entities.
type callsBackend interface {
	// CallEntity fails as entity.Group.CallJSON does, or with ErrUnknownGroup.
	CallEntity(ctx context.Context, call admin.EntityCall) ([]byte, error)
	// HasEntities reports whether the cluster has run entities. It waits for nothing.
	HasEntities() bool
}

func isCall(path string) bool { return strings.HasPrefix(path, adminwire.CallPath) }

// placesForCalls returns how many connections an address takes beyond maxConnections.
func placesForCalls(backend Backend) func() int {
	places := descriptors.Share(maxCalls)
	return func() int {
		if b, can := backend.(callsBackend); can && b.HasEntities() {
			return places
		}
		return 0
	}
}

// withCalls answers the calls of entities, and passes other requests to h. Calls have their own budget for bodies. They bypass
// http.ServeMux, which would redirect the keys "", "." and "..".
func withCalls(backend Backend, h http.Handler) http.Handler {
	calls := new(bodies).metered(&callAPI{backend: backend, places: make(chan struct{}, descriptors.Share(maxCalls))})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isCall(r.URL.Path) {
			calls.ServeHTTP(w, r)
		} else {
			h.ServeHTTP(w, r)
		}
	})
}

type callAPI struct {
	backend Backend
	places  chan struct{}
}

// ServeHTTP implements http.Handler.
func (a *callAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	reply, err := a.call(w, r)
	if errors.Is(err, admin.ErrMethod) {
		w.Header().Set("Allow", http.MethodPost)
	}
	if err != nil {
		noteRefusal(r.Context(), wireError(err))
		refuse(w, err)
		return
	}
	noteAccepted(r.Context())
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = w.Write(append(reply, '\n')) // fails only when the client is gone
}

// defaultTimeout is that of a call without the header, which waits as long as a call on the member itself.
func (a *callAPI) defaultTimeout() time.Duration {
	if member, knows := a.backend.(interface{ CallTimeout() time.Duration }); knows {
		return member.CallTimeout()
	}
	return process.DefaultTimeout
}

func (a *callAPI) call(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	b, can := a.backend.(callsBackend)
	if !can {
		return nil, fmt.Errorf("%w: this member cannot call entities", admin.ErrNotFound)
	}
	call, timeout, err := parseCall(r)
	if err != nil {
		return nil, err
	}
	if timeout == 0 {
		timeout = min(a.defaultTimeout(), admin.MaxCallTimeout)
	}
	if p := pendingOf(r.Context()); p != nil {
		p.Of = adminwire.Short(call.Group+" "+call.Key+" "+call.Type, maxOf)
	}
	select {
	case a.places <- struct{}{}:
		defer func() { <-a.places }()
	default:
		w.Header().Set("Connection", "close")
		return nil, fmt.Errorf("%w: %d calls of entities are under way", admin.ErrOverloaded, cap(a.places))
	}
	if call.Body, err = readCallBody(r); err != nil {
		return nil, err
	}
	if timeout > admin.RequestTimeout {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(timeout + admin.RequestTimeout)) // a writer without deadlines needs none
	}
	ctx, cancel := context.WithTimeout(adminwire.Tracing.Extract(r.Context(), propagation.HeaderCarrier(r.Header)), timeout)
	defer cancel()
	reply, err := b.CallEntity(ctx, call)
	return reply, refusalOfCall(err)
}

// parseCall reads all of a call but its body.
func parseCall(r *http.Request) (call admin.EntityCall, timeout time.Duration, err error) {
	if r.Method != http.MethodPost {
		return call, 0, fmt.Errorf("%w: %s: a call takes POST", admin.ErrMethod, r.Method)
	}
	rest, _ := strings.CutPrefix(r.URL.EscapedPath(), adminwire.CallPath)
	parts := strings.SplitN(rest, "/", 4)
	if len(parts) != 3 || r.URL.RawQuery != "" {
		return call, 0, fmt.Errorf("%w: %.200q: want %sGROUP/KEY/TYPE, with %%2F for / and %%3F for ? in a key", admin.ErrBadRequest, r.URL.RequestURI(), adminwire.CallPath)
	}
	for i, field := range []*string{&call.Group, &call.Key, &call.Type} {
		if *field, err = url.PathUnescape(parts[i]); err != nil {
			return call, 0, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
		}
	}
	ids := r.Header.Values(adminwire.HeaderRequestID)
	if len(ids) > 1 || (len(ids) == 1 && ids[0] == "") {
		return call, 0, fmt.Errorf("%w: %s: %.200q: want one request id that is not empty", admin.ErrBadRequest, adminwire.HeaderRequestID, ids)
	}
	call.ID = r.Header.Get(adminwire.HeaderRequestID)
	text := r.Header.Get(adminwire.HeaderTimeout)
	if text == "" {
		return call, 0, nil
	}
	timeout, err = time.ParseDuration(text)
	if err != nil || timeout <= 0 {
		return call, 0, fmt.Errorf("%w: %s: %.40q: want a duration above zero, such as 2s or 500ms", admin.ErrBadRequest, adminwire.HeaderTimeout, text)
	}
	return call, min(timeout, admin.MaxCallTimeout), nil
}

func readCallBody(r *http.Request) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(r.Body, entity.MaxJSON+1))
	switch {
	case errors.Is(err, admin.ErrOverloaded):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("%w: the body: %w", admin.ErrBadRequest, err)
	case len(body) > entity.MaxJSON:
		_, _ = io.CopyN(io.Discard, r.Body, maxMessage) // who is cut off while sending may not see the answer
		return nil, fmt.Errorf("%w: the body has more than %d bytes", admin.ErrTooBig, entity.MaxJSON)
	}
	return body, nil
}

// callErrors give the errors of CallJSON their refusals. The first that matches counts: what may have been done comes before what was not.
var callErrors = []struct{ of, refusal error }{
	{active.ErrUncertain, admin.ErrUncertain},
	{entity.ErrRejected, entity.ErrRejected},
	{entity.ErrTryAgain, entity.ErrTryAgain},
	{entity.ErrTooLarge, admin.ErrTooBig},
	{process.ErrOverload, admin.ErrOverloaded},
	{active.ErrNobody, admin.ErrNotDone},
	{entity.ErrCrashed, admin.ErrNotDone},
	{entity.ErrDeleted, entity.ErrDeleted},
	{entity.ErrReusedID, entity.ErrReusedID},
	{entity.ErrNotExposed, entity.ErrNotExposed},
	{entity.ErrBadJSON, admin.ErrBadRequest},
	{admin.ErrUnknownGroup, admin.ErrUnknownGroup},
}

// refusalOfCall keeps the text of an error, and gives it one code. Any error that CallJSON does not name has changed nothing.
func refusalOfCall(err error) error {
	if err == nil {
		return nil
	}
	text := adminwire.Line(err)
	var rejected interface{ RejectionCode() string }
	if errors.As(err, &rejected) {
		return &admin.Refusal{Code: admin.CodeOf(entity.ErrRejected), Text: text, Reason: rejected.RejectionCode()}
	}
	if errors.Is(err, entity.ErrOutlived) {
		return &admin.Refusal{Code: admin.CodeOf(admin.ErrUncertain), Text: text, Reason: adminwire.ReasonOutlived}
	}
	for _, e := range callErrors {
		if errors.Is(err, e.of) {
			return &admin.Refusal{Code: admin.CodeOf(e.refusal), Text: text}
		}
	}
	isUnknownType := errors.Is(err, process.ErrUnsupported) && strings.Contains(text, "json:") // the prefix of the type on its way
	if isUnknownType {
		text += "; the key's member may run a release that takes no calls in JSON"
	}
	return &admin.Refusal{Code: admin.CodeOf(admin.ErrNotDone), Text: text}
}
