// Package entityclient calls entities from a Go program that is no member. It uses the admin API of any of several members, needs caller
// access, and reaches the requests that a group has in its entity.Config.Exposed. Both programs register the same types.
//
// A call without an id goes on to the next member only if it has not been carried out. A call with an id also does after an uncertain
// outcome, until its context ends or it has outlived two members. If half of its time passes without an answer, it asks the next member too, and takes the first answer.
//
// The errors are those of admin.Client.CallEntity. Once an attempt has been uncertain, every error but
// the entity's own answer matches admin.ErrUncertain.
package entityclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/cluster/admin"
)

// A Config says which members to ask.
type Config struct {
	// Members are admin addresses, as admin.Client has them. The first one is asked until it fails.
	Members []string
	// As says who asks, such as its token. Its Addr does not matter.
	As admin.Client
}

// ErrNoMembers says that a Config names nobody to ask.
var ErrNoMembers = errors.New("entityclient: Config.Members is empty: name the admin address of at least one member")

const (
	connections = 128 // to one member; further calls wait for one

	roundPause = 100 * time.Millisecond // after every member has failed once
)

// An entityCaller is the admin.Client of one member.
type entityCaller interface {
	CallEntity(ctx context.Context, call admin.EntityCall) ([]byte, error)
}

// A Client is for any goroutine. A context without a deadline gets one of five seconds.
type Client struct {
	members  []entityCaller
	releases []func()
	first    atomic.Int64 // the index of the member to ask first
}

// New makes a client. It connects to nobody before the first call. Close it when you are done.
func New(cfg Config) (*Client, error) {
	if len(cfg.Members) == 0 {
		return nil, ErrNoMembers
	}
	c := &Client{}
	for _, addr := range cfg.Members {
		cfg.As.Addr = addr
		member, release := cfg.As.KeepingUpTo(connections)
		c.members, c.releases = append(c.members, member), append(c.releases, release)
	}
	return c, nil
}

// Close gives the connections back.
func (c *Client) Close() {
	for _, release := range c.releases {
		release()
	}
}

// A Group is the way to the entities of a group.
type Group struct {
	client *Client
	name   string
}

// In returns the way to the entities of a group.
func (c *Client) In(group string) Group { return Group{client: c, name: group} }

// Ask is entity.Ask: the request takes effect at most once.
func Ask[R any](ctx context.Context, g Group, key string, req entity.Request[R]) (R, error) {
	return Call[R](ctx, g, key, req)
}

// AskOnce is entity.AskOnce: however often a request with this key and id is repeated, the state changes once.
func AskOnce[R any](ctx context.Context, g Group, key, id string, req entity.Request[R]) (R, error) {
	return CallOnce[R](ctx, g, key, id, req)
}

// Call is Ask for a protobuf message, or a registered type that does not declare its reply.
func Call[R any](ctx context.Context, g Group, key string, req any) (R, error) {
	return call[R](ctx, g, key, "", req)
}

// CallOnce is AskOnce for a protobuf message, or a registered type that does not declare its reply.
func CallOnce[R any](ctx context.Context, g Group, key, id string, req any) (R, error) {
	if id == "" {
		var none R
		return none, fmt.Errorf("%w: the request id is empty; without one, use Ask or Call", admin.ErrBadRequest)
	}
	return call[R](ctx, g, key, id, req)
}

func call[R any](ctx context.Context, g Group, key, id string, req any) (reply R, err error) {
	request := admin.EntityCall{Group: g.name, Key: key, ID: id}
	if request.Type, err = entity.TypeName(req); err == nil {
		request.Body, err = encode(req)
	}
	if err != nil {
		return reply, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	body, err := g.client.send(ctx, request)
	if err != nil {
		return reply, err
	}
	if reply, err = decode[R](body); err != nil {
		return reply, fmt.Errorf("%w: the request was handled, and its reply is not a %T: %w", admin.ErrBadReply, reply, err)
	}
	return reply, nil
}

// encode leaves unset fields out, as protojson does, because a member of an older release refuses a field that it does not know.
func encode(req any) ([]byte, error) {
	if m, is := req.(proto.Message); is {
		return protojson.Marshal(m)
	}
	addressable := reflect.New(reflect.TypeOf(req)) // as between members, MarshalJSON of a pointer receiver counts
	addressable.Elem().Set(reflect.ValueOf(req))
	body, err := json.Marshal(addressable.Interface())
	if err != nil || !bytes.Contains(body, []byte(`\ufffd`)) {
		return shape.WithoutUnset(body, req), err
	}
	// Package json writes that escape for a byte that is not UTF-8, and writes a real U+FFFD as it is.
	back := reflect.New(reflect.TypeOf(req)).Interface()
	if err := json.Unmarshal(body, back); err != nil {
		return nil, err
	}
	if again, _ := json.Marshal(back); !bytes.Equal(again, body) {
		return nil, fmt.Errorf("the %T has a string that is not UTF-8", req)
	}
	return shape.WithoutUnset(body, req), nil
}

func decode[R any](body []byte) (reply R, err error) {
	m, is := any(reply).(proto.Message)
	if !is {
		err = json.Unmarshal(body, &reply)
		return reply, err
	}
	m = m.ProtoReflect().New().Interface()
	return m.(R), protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(body, m)
}
