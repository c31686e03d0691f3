package admin

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// withOldRoutes serves the REST routes of release 6af77ee in front of api. They never touch the backend: each makes one call of api with
// the credentials of its request, so access checks, audit, masking and limits are those of that procedure.
func withOldRoutes(api http.Handler, backend Backend, g gate) http.Handler {
	budget := new(bodies)
	route := func(methods oldMethods) http.Handler {
		return budget.metered(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if who := g.identify(backend, r); who.err != nil || who.access < Operator {
				r.Body = http.NoBody // api will refuse a write, so it gets none of the budget
			}
			call := &oldCall{w: steady(w), r: r, client: Client{Addr: r.Host, direct: &inProcess{withHeadersOf(r, api), r}}}
			call.finish(call.run(methods))
		}))
	}
	mux := http.NewServeMux()
	mux.Handle("/v1/status", route(oldMethods{"GET": (*oldCall).status}))
	mux.Handle("/v1/groups/{group}/switchover", route(oldMethods{"POST": (*oldCall).switchover}))
	mux.Handle("/v1/raft/groups", route(oldMethods{"GET": (*oldCall).groups}))
	mux.Handle("/v1/raft/group", route(oldMethods{"GET": (*oldCall).group}))
	mux.Handle("/v1/raft/transfer", route(oldMethods{"POST": (*oldCall).transfer}))
	mux.Handle("/v1/dict/entry", route(oldMethods{"GET": (*oldCall).get, "PUT": (*oldCall).put, "DELETE": (*oldCall).erase}))
	mux.Handle("/v1/dict/entries", route(oldMethods{"GET": (*oldCall).list, "POST": (*oldCall).putMany, "DELETE": (*oldCall).erasePrefix}))
	mux.Handle("/v1/dict/watch", route(oldMethods{"GET": (*oldCall).watch}))
	mux.Handle("/v1/dict/export", route(oldMethods{"GET": (*oldCall).export}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); pattern != "" {
			mux.ServeHTTP(w, r)
		} else {
			api.ServeHTTP(w, r)
		}
	})
}

// withHeadersOf passes on the headers that api checks or records, besides those that inProcess does.
func withHeadersOf(origin *http.Request, api http.Handler) http.Handler {
	headers := origin.Header.Clone()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, name := range []string{"Origin", "Sec-Fetch-Site", headerBy, headerWhy, headerMember} {
			r.Header[name] = headers[name]
		}
		api.ServeHTTP(w, r)
	})
}

// oldMethods are the handlers of one path. Each returns the body of its answer, unless it has streamed it.
type oldMethods map[string]func(*oldCall, context.Context) (any, error)

// An oldCall is one request to an old route.
type oldCall struct {
	w       *steadyWriter
	r       *http.Request
	client  Client
	query   url.Values
	timeout time.Duration
	dict    oldDictQuery
	stream  string // the content type, once a stream has begun
}

// oldRefusal has the text under its old and its new name.
type oldRefusal struct {
	*Refusal
	Error string `json:"error"`
}

type oldSwitchover struct {
	Group string `json:"group"`
}

func (c *oldCall) run(methods oldMethods) (body any, err error) {
	handle := methods[c.r.Method]
	if handle == nil {
		allowed := strings.Join(slices.Sorted(maps.Keys(methods)), ", ")
		c.w.Header().Set("Allow", allowed)
		return nil, fmt.Errorf("%w: %s takes %s, not %s", ErrMethod, c.r.URL.Path, allowed, c.r.Method)
	}
	if c.query, err = url.ParseQuery(c.r.URL.RawQuery); err != nil {
		return nil, fmt.Errorf("%w: query: %w", ErrBadRequest, err)
	}
	if c.timeout = RequestTimeout; c.query.Has("timeout") {
		if c.timeout, err = time.ParseDuration(c.query.Get("timeout")); err != nil || c.timeout <= 0 {
			return nil, fmt.Errorf("%w: parameter timeout: %q", ErrBadRequest, c.query.Get("timeout"))
		}
		c.query.Del("timeout")
	}
	if strings.HasPrefix(c.r.URL.Path, "/v1/dict/") {
		if c.dict, err = parseOldDictQuery(c.query); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(c.r.Context(), c.timeout)
	defer cancel()
	return handle(c, ctx)
}

func (c *oldCall) finish(body any, err error) {
	if err == nil {
		if _, begun := body.(oldSwitchover); begun {
			answer(c.w, http.StatusAccepted, body)
		} else if c.stream == "" {
			answer(c.w, http.StatusOK, body)
		}
		return
	}
	if outOfTime(err) && c.r.Method == http.MethodGet {
		err = fmt.Errorf("%w: %w", ErrTimeout, err)
	}
	switch refusal, status := refusalOf(err); c.stream {
	case "":
		answer(c.w, status, oldRefusal{refusal, refusal.Text})
	case jsonLines:
		_ = c.send(oldLine{Error: refusal.Text, Code: refusal.Code}) // fails only when the client is gone
	default:
		panic(http.ErrAbortHandler) // cuts the connection, so that half a backup is not taken for a whole one
	}
}

func (c *oldCall) status(ctx context.Context) (any, error) {
	s, err := c.client.Status(ctx)
	s.Members, s.Groups, s.Instances, s.Alarms = notNil(s.Members), notNil(s.Groups), notNil(s.Instances), notNil(s.Alarms)
	return s, err
}

func notNil[T any](list []T) []T { return append([]T{}, list...) }

func (c *oldCall) switchover(ctx context.Context) (any, error) {
	group := strings.ToValidUTF8(c.r.PathValue("group"), "?")
	return oldSwitchover{group}, c.client.Switchover(ctx, group)
}

// want checks that the query has exactly these parameters.
func (c *oldCall) want(names ...string) error {
	for name := range c.query {
		if !slices.Contains(names, name) {
			return fmt.Errorf("%w: unknown parameter %q", ErrBadRequest, name)
		}
	}
	for _, name := range names {
		if values := c.query[name]; len(values) != 1 || values[0] == "" || strings.ToValidUTF8(values[0], "") != values[0] {
			return fmt.Errorf("%w: parameter %s: %q: want one name in UTF-8", ErrBadRequest, name, values)
		}
	}
	return nil
}

func (c *oldCall) groups(ctx context.Context) (any, error) {
	if err := c.want(); err != nil {
		return nil, err
	}
	all, err := c.client.RaftGroups(ctx)
	return map[string][]RaftGroup{"groups": notNil(all)}, err
}

func (c *oldCall) group(ctx context.Context) (any, error) {
	if err := c.want("name"); err != nil {
		return nil, err
	}
	return c.client.RaftGroup(ctx, c.query.Get("name"))
}

func (c *oldCall) transfer(ctx context.Context) (any, error) {
	if err := c.want("name", "to"); err != nil {
		return nil, err
	}
	return c.client.TransferLeadership(ctx, c.query.Get("name"), c.query.Get("to"))
}
