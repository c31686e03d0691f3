//go:build process

package node

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// A restorable cluster keeps its state on disk, and has a dictionary of its own.
type restorable struct {
	*cluster
	prices map[string]*gdict.Dict
}

func newRestorable(t *testing.T) *restorable {
	c := &restorable{newClusterOnDisk(t), map[string]*gdict.Dict{}}
	c.run("a1", "b1", "w1")
	c.eventually("the pair runs", c.settled("b1", "a1", "b1"))
	return c
}

func (c *restorable) ok(_ any, err error) {
	c.t.Helper()
	rig.Check(c.t, err)
}

func (c *restorable) run(names ...string) {
	c.t.Helper()
	for _, name := range names {
		c.start(name)
		c.prices[name], _ = c.dict(name, "Prices/EU", gdict.Functions(shout))
	}
}

func (c *restorable) killAll() {
	for name, n := range c.nodes {
		c.kill(name)
		<-n.Done()
	}
}

// active waits until one of the present processes is active.
func (c *restorable) active() (name string, epoch uint64) {
	c.t.Helper()
	c.eventually("a member is active", func() bool {
		for member, n := range c.nodes {
			if held, err := n.Role("pair", app.Active); err == nil {
				name, epoch = member, held.Epoch
			}
		}
		return name != ""
	})
	return name, epoch
}

func TestARestoreBringsBackTheWholeCluster(t *testing.T) {
	t.Parallel()
	for _, source := range []string{"file", "directory"} {
		t.Run(source, func(t *testing.T) {
			t.Parallel()
			c, ctx, pair := newRestorable(t), amply(t), model.Unit{Group: "pair"}
			b1 := c.nodes["b1"]
			next, err := spec.ParseJSON(b1.Specification().Spec.JSON())
			c.ok(next, err)
			next.MoveBudget = "7"
			c.ok(b1.Control().Apply(ctx, next, admin.ApplyOptions{Expect: 1}))
			c.ok(b1.Control().Unpermit(ctx, pair, "a1"))
			c.ok(nil, backend{b1}.Tokens().Add(ctx, model.Token{Name: "ci", Access: "viewer"}))
			c.ok(b1.Group("tickets", genleader.Config{Behaviour: genleader.Defaults{}}))
			for _, d := range []*gdict.Dict{b1.Dict(), c.prices["b1"]} {
				lease, err := d.BeginLease(ctx, time.Hour)
				c.ok(lease, err)
				c.ok(d.Store(ctx, "lock", nil, gdict.OwnedBy(lease)))
				c.ok(d.Store(ctx, "apples", []byte("1")))
				countConcurrently(c, d)
			}
			c.ok(c.prices["b1"].Update(ctx, "apples", shout, []byte("!")))

			from := b1.DataDir()
			if source == "file" {
				from = filepath.Join(t.TempDir(), "backup")
				var file bytes.Buffer
				if err := b1.Backup(ctx, &file, false); !errors.Is(err, admin.ErrIncompleteBackup) {
					t.Fatal(err)
				}
				c.ok(nil, os.WriteFile(from, file.Bytes(), 0o600))
				c.ok(b1.Control().Restart(ctx, pair)) // an epoch that the backup lacks
				c.ok(b1.Dict().Store(ctx, "later", nil))
			}
			_, lastEpoch := c.active()
			lastRev := max(b1.Dict().View().Rev(), c.prices["b1"].View().Rev())
			c.killAll()

			done, err := Restore(ctx, RestoreConfig{From: from, DataDir: b1.DataDir()})
			if err != nil || !slices.Equal(done.LeftOut, []string{"tickets"}) {
				t.Fatalf("%+v, %v", done, err)
			}
			c.ok(nil, os.RemoveAll(filepath.Join(c.data, "a1")))
			c.run("b1", "a1", "w1") // w1 still has the former cluster's state
			c.eventually("b1 waits for w1", func() bool {
				return strings.Contains(strings.Join(c.nodes["b1"].Status().Alarms, "\n"), "start w1 with an empty data directory")
			})
			soon, cancel := context.WithTimeout(ctx, 2*next.Timing.Election.Std())
			defer cancel()
			// A busy member may be unable to say in time that nothing was done. checkRestored finds that out.
			if _, err := c.nodes["b1"].Dict().Store(soon, "later", nil); !errors.Is(err, genleader.ErrNoLeader) && !errors.Is(err, genleader.ErrUncertain) {
				t.Fatalf("a write before all are present: %v", err)
			}
			w1 := c.nodes["w1"]
			c.kill("w1")
			<-w1.Done()
			c.ok(nil, os.RemoveAll(w1.DataDir()))
			c.run("w1")
			if name, epoch := c.active(); name != "b1" || epoch <= lastEpoch {
				t.Errorf("%s is active in epoch %d, want b1 above %d", name, epoch, lastEpoch)
			}
			c.checkRestored(lastRev)
		})
	}
}

// countConcurrently counts "total" up to 20 by revisions, beside other writes that share its log entries.
func countConcurrently(c *restorable, d *gdict.Dict) {
	ctx, rev := amply(c.t), uint64(0)
	for i := range 20 {
		errs := make([]error, 5)
		var all sync.WaitGroup
		for j := 1; j < len(errs); j++ {
			all.Go(func() { _, errs[j] = d.Store(ctx, "noise", nil) })
		}
		all.Go(func() { rev, errs[0] = d.CompareAndStore(ctx, "total", rev, []byte(strconv.Itoa(i+1))) })
		all.Wait()
		c.ok(nil, errors.Join(errs...))
	}
}

func (c *restorable) checkRestored(lastRev uint64) {
	t, ctx, a1 := c.t, amply(c.t), c.nodes["a1"]
	for d, apples := range map[*gdict.Dict]string{a1.Dict(): "1", c.prices["a1"]: "1!"} {
		v, err := d.Read(ctx, gdict.Linearizable)
		c.ok(v, err)
		for key, want := range map[string]string{"apples": apples, "total": "20"} {
			if e, _ := v.Find(key); string(e.Value) != want || e.Rev <= lastRev {
				t.Errorf("%s is %q at %d, want %q above %d", key, e.Value, e.Rev, want, lastRev)
			}
		}
		if v.IsKey("lock") || v.IsKey("later") {
			t.Errorf("keys: %q", v.FetchKeys("l"))
		}
		if _, err := d.WatchFrom("", lastRev); !errors.Is(err, gdict.ErrCompacted) {
			t.Errorf("a watch of the former cluster goes on: %v", err)
		}
		c.ok(d.Store(ctx, "new", nil))
	}
	c.eventually("a1 is ready", func() bool { return a1.Ready(ctx) == nil })
	if versions, err := a1.Control().Versions(ctx); len(versions) != 2 || a1.Specification().Spec.MoveBudget != "7" {
		t.Errorf("versions %v, %v", versions, err)
	}
	c.ok(backend{a1}.Tokens().Find("ci"))
	var holding []string
	for _, w := range a1.Control().Wishes() {
		if w.Holds() {
			holding = append(holding, w.Subject())
		}
	}
	if !slices.Equal(holding, []string{"unpermit pair a1", "pause"}) {
		t.Errorf("wishes: %q", holding)
	}
	c.ok(nil, errors.Join(a1.Control().Resume(ctx, model.Unit{}), a1.Control().Permit(ctx, model.Unit{Group: "pair"}, "a1")))
	c.eventually("w1 is ready", func() bool { return c.nodes["w1"].Ready(ctx) == nil })
	c.eventually("a1 stands by", c.settled("a1", "b1", "a1"))
	c.ok(nil, c.nodes["b1"].Stop(ctx))
	delete(c.nodes, "b1")
	c.ok(a1.Dict().Store(ctx, "new", nil)) // the others have a majority without the restored member
}

func TestEpochsRiseAfterColdCopiesArePutBack(t *testing.T) {
	t.Parallel()
	copies := t.TempDir()
	c := newRestorable(t)
	c.killAll()
	c.ok(nil, os.CopyFS(copies, os.DirFS(c.data)))
	c.run("a1", "b1", "w1")
	_, before := c.active()
	c.killAll()
	c.data = copies
	c.run("a1", "b1", "w1")
	if _, after := c.active(); after <= before {
		t.Errorf("epoch %d follows epoch %d", after, before)
	}
}
