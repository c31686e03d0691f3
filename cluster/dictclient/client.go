package dictclient

import (
	"context"
	"errors"
	"math"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// A Config says which dictionary, and who has it.
type Config struct {
	// Members are the admin addresses of members, as admin.Client has them: HOST:PORT or unix:PATH. The first one is asked until it fails.
	Members []string
	// Dict is the name with which programs have opened the dictionary on these members; empty: the cluster's own.
	Dict string
	// As says who asks: its token, say. Its Addr does not matter.
	As admin.Client
}

// ErrNoMembers says that a Config names nobody to ask.
var ErrNoMembers = errors.New("dictclient: Config.Members is empty: name the admin address of at least one member")

// A Client reads and writes a dictionary through the members that have it. All methods may be called from any goroutine. A context without a
// deadline gets one of gdict.DefaultTimeout.
type Client struct {
	members *members
	writes  *gdict.Dict // it has no entries: it makes the writes, and sees to it that each is done once

	life *lifetime // a pointer, so that Client stays comparable
}

// A lifetime ends with Close, and with it the renewals of leases.
type lifetime struct {
	context.Context
	end context.CancelFunc
}

// New makes a client. It connects to nobody before the first call. Close it when you are done.
func New(cfg Config) (*Client, error) {
	if len(cfg.Members) == 0 {
		return nil, ErrNoMembers
	}
	c := &Client{
		members: newMembers(cfg),
		// The leader decides by its own limits.
		writes: gdict.New(gdict.MaxKey(math.MaxInt), gdict.MaxValue(math.MaxInt), gdict.MaxOps(math.MaxInt), gdict.MaxTxn(math.MaxInt)),
	}
	life, end := context.WithCancel(context.Background())
	c.life = &lifetime{life, end}
	c.writes.Attach(c.members)
	return c, nil
}

// Close gives the connections back, and renews no lease any more: their keys go when their time is over, unless you close the leases first.
// It does not end watches: close them first.
func (c *Client) Close() {
	c.life.end()
	for _, m := range c.members.all {
		m.release()
	}
}

// Get returns the entry of key, as fresh as level says. Without an entry its error wraps gdict.ErrNotFound. With gdict.Local it is what the
// member has that answers, and another member may be further behind: after a write, use gdict.AtLeast with its revision.
func (c *Client) Get(ctx context.Context, key string, level gdict.Level) (gdict.Entry, error) {
	return ask(ctx, c.members, func(ctx context.Context, m *member) (gdict.Entry, error) {
		ctx, cancel := share(ctx)
		defer cancel()
		return m.dict.Get(ctx, key, level)
	})
}

// Read returns the entries within r, all of one revision, as fresh as level says. They are held in memory: give r a Limit, and go on after
// the last key, if there may be very many.
func (c *Client) Read(ctx context.Context, r gdict.Range, level gdict.Level) (gdict.View, error) {
	return ask(ctx, c.members, func(ctx context.Context, m *member) (gdict.View, error) {
		var entries []gdict.Entry
		rev, err := m.dict.BeginWithin(half(ctx)).List(ctx, r, level, false, func(e gdict.Entry) error {
			entries = append(entries, e)
			return nil
		})
		if err != nil {
			return gdict.View{}, err
		}
		return dicthost.ViewOf(rev, entries...), nil
	})
}
