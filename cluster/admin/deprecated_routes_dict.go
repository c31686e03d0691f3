package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/url"
	"strconv"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/gdict"
)

const jsonLines = "application/x-ndjson"

// oldDictQuery has the parameters of the routes under /v1/dict/.
type oldDictQuery struct {
	key                string
	bounds             gdict.Range
	level              gdict.Level
	rev                *uint64
	every, values, own bool
}

func parseOldDictQuery(query url.Values) (q oldDictQuery, err error) {
	q.values, q.own = true, true
	texts := map[string]*string{"key": &q.key, "prefix": &q.bounds.Prefix, "from": &q.bounds.From, "to": &q.bounds.To}
	flags := map[string]*bool{"reverse": &q.bounds.Reverse, "every": &q.every, "values": &q.values, "own": &q.own}
	for name := range query {
		value := query.Get(name)
		switch {
		case texts[name] != nil:
			*texts[name] = value
		case flags[name] != nil:
			*flags[name], err = strconv.ParseBool(value)
		case name == "limit":
			q.bounds.Limit, err = strconv.Atoi(value)
			q.bounds.Limit = min(max(q.bounds.Limit, 0), math.MaxInt32)
		case name == "read":
			q.level, err = gdict.ParseLevel(value)
		case name == "rev":
			q.rev = new(uint64)
			*q.rev, err = strconv.ParseUint(value, 10, 64)
		default:
			return q, fmt.Errorf("%w: unknown parameter %q", ErrBadRequest, name)
		}
		if err != nil {
			return q, fmt.Errorf("%w: parameter %s: %q", ErrBadRequest, name, value)
		}
	}
	return q, nil
}

type oldEntry struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value"`
	Rev   uint64 `json:"rev,omitempty"`
}

type oldWritten struct {
	Rev    uint64 `json:"rev,omitempty"`
	Erased int    `json:"erased,omitempty"`
}

// An oldLine is one line of a list or a watch. The last one has End or an error.
type oldLine struct {
	Key     []byte `json:"key,omitempty"`
	Value   []byte `json:"value,omitempty"`
	Rev     uint64 `json:"rev,omitempty"`
	Erased  bool   `json:"erased,omitempty"`
	Synced  bool   `json:"synced,omitempty"`
	Through uint64 `json:"through,omitempty"`
	End     bool   `json:"end,omitempty"`
	Error   string `json:"error,omitempty"`
	Code    Code   `json:"code,omitempty"`
}

func (c *oldCall) dictionary() Dict {
	d := c.client.Dict().BeginWithin(c.timeout)
	d.others = !c.dict.own
	return d
}

func (c *oldCall) get(ctx context.Context) (any, error) {
	e, err := c.dictionary().Get(ctx, c.dict.key, c.dict.level)
	return oldEntry{[]byte(e.Key), notNil(e.Value), e.Rev}, err
}

func (c *oldCall) body() ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(c.r.Body, maxMessage+1))
	switch {
	case len(body) > maxMessage:
		return nil, fmt.Errorf("%w: the request has more than %d bytes", ErrTooBig, maxMessage)
	case err != nil:
		return nil, fmt.Errorf("%w: body: %w", ErrBadRequest, err)
	}
	return body, nil
}

func (c *oldCall) put(ctx context.Context) (any, error) {
	value, err := c.body()
	if err != nil {
		return nil, err
	}
	rev, err := c.dictionary().store(ctx, &adminv1.StoreRequest{Key: []byte(c.dict.key), Value: value, Rev: c.dict.rev})
	return oldWritten{Rev: rev}, err
}

func (c *oldCall) putMany(ctx context.Context) (any, error) {
	body, err := c.body()
	if err != nil {
		return nil, err
	}
	if bytes.Count(body, []byte(",")) > 3*maxEntries { // before decoding: a short entry takes much more memory than text
		return nil, fmt.Errorf("%w: more than %d entries", ErrTooBig, maxEntries)
	}
	var batch struct{ Entries []oldEntry }
	if err := json.Unmarshal(body, &batch); err != nil && len(body) > 0 {
		return nil, fmt.Errorf("%w: body: %w", ErrBadRequest, err)
	}
	request := &adminv1.StoreManyRequest{}
	for _, e := range batch.Entries {
		request.Entries = append(request.Entries, &adminv1.Entry{Key: e.Key, Value: e.Value})
	}
	done, err := order(ctx, c.client, c.dictionary().api().StoreMany, request)
	return oldWritten{Rev: done.GetRev()}, err
}

func (c *oldCall) erase(ctx context.Context) (any, error) {
	done, err := order(ctx, c.client, c.dictionary().api().Erase, &adminv1.EraseRequest{Key: []byte(c.dict.key), Rev: c.dict.rev})
	return oldWritten{Rev: done.GetRev()}, err
}

func (c *oldCall) erasePrefix(ctx context.Context) (any, error) {
	erased, err := c.dictionary().ErasePrefix(ctx, c.dict.bounds.Prefix)
	return oldWritten{Erased: erased}, err
}

// list, watch and export use the request's own context: the timeout bounds only their beginning.
func (c *oldCall) list(context.Context) (any, error) {
	rev, err := c.dictionary().List(c.r.Context(), c.dict.bounds, c.dict.level, !c.dict.values, func(e gdict.Entry) error {
		return c.send(oldLine{Key: []byte(e.Key), Value: e.Value, Rev: e.Rev})
	})
	if err != nil {
		return nil, err
	}
	return nil, c.send(oldLine{End: true, Rev: rev})
}

func (c *oldCall) watch(context.Context) (any, error) {
	return nil, c.dictionary().WatchThrough(c.r.Context(), c.dict.bounds.Prefix, c.dict.rev, c.dict.every, func(events []gdict.Event, _ uint64) error {
		c.begin(jsonLines)
		for _, e := range events {
			if err := c.send(oldLine{Key: []byte(e.Key), Value: e.Value, Rev: e.Rev, Erased: e.Erased, Synced: e.Synced, Through: e.Through}); err != nil {
				return err
			}
		}
		c.w.Flush()
		return nil
	})
}

func (c *oldCall) export(context.Context) (any, error) {
	return nil, c.dictionary().Export(c.r.Context(), c.dict.bounds.Prefix, c.dict.level, c)
}

// Write sends a piece of an export.
func (c *oldCall) Write(piece []byte) (int, error) {
	c.begin("application/octet-stream")
	return c.w.Write(piece)
}

func (c *oldCall) send(l oldLine) error {
	c.begin(jsonLines)
	return json.NewEncoder(c.w).Encode(l)
}

func (c *oldCall) begin(contentType string) {
	if c.stream == "" {
		c.stream = contentType
		c.w.Header().Set("Content-Type", contentType)
		c.w.Header().Set("X-Content-Type-Options", "nosniff")
	}
}
