package gendactest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/spec"
)

// A shelf is an entity. It stores the titles that it is given.
type shelf struct {
	genserver.Defaults
	titles []string
}

type shelve struct {
	entity.Returns[int]
	Title string
}

type lookUp struct {
	entity.Returns[bool]
	Title string
}

func (s *shelf) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&s.titles) }

func (s *shelf) HandleCall(_ *genserver.Context, _ genserver.From, request any) genserver.Return {
	switch r := request.(type) {
	case shelve:
		s.titles = append(s.titles, r.Title)
		return r.Reply(len(s.titles))
	case lookUp:
		return r.Reply(slices.Contains(s.titles, r.Title))
	}
	return genserver.ReplyError(errors.ErrUnsupported)
}

func init() {
	entity.Register[shelve]("example.shelve")
	entity.Register[lookUp]("example.lookUp")
}

// In your own package this function is TestShelves. Without Replay, seeds draw the faults.
func testShelves(t *testing.T) {
	what, err := spec.Parse([]byte(`
cluster: library
members: {m1: {}, m2: {}, m3: {}}
applications: {shelf: {}}
groups: [{name: shelves, copies: 2, run: [shelf]}]`))
	if err != nil {
		t.Fatal(err)
	}
	apps := app.Registry{"shelf": entity.App(genserver.Props(func() genserver.Server { return &shelf{} }), entity.Config{})}
	has := func(ctx context.Context, m *gendactest.Member, title string) (bool, error) {
		return entity.Ask(ctx, entity.In("shelves", m.Active), "novels", lookUp{Title: title})
	}
	write := func(ctx context.Context, m *gendactest.Member, title string) error {
		_, err := entity.AskOnce(ctx, entity.In("shelves", m.Active), "novels", title, shelve{Title: title})
		return err
	}
	gendactest.Run(t, what, apps, gendactest.Writes(write, has), gendactest.Replay(`
		seed 1
		1s kill active:shelves/1 for 2s
		5s isolate active:shelves/2 for 2s`))
}

// An entity keeps every acknowledged write through a kill and a partition.
func Example() {
	fmt.Println("passed:", runTest(testShelves))
	// Output: passed: true
}
