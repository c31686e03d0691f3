package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// An officeClerk counts its messages. A message is a verb, and perhaps a key.
type officeClerk struct {
	genserver.Defaults
	self   *entity.Entity
	mended *atomic.Bool
	count  int64
}

func (c *officeClerk) Init(ctx *genserver.Context) error {
	c.self = entity.From(ctx)
	return c.self.Keep(&c.count)
}

func (c *officeClerk) HandleCast(ctx *genserver.Context, msg any) genserver.Return {
	return c.HandleCall(ctx, genserver.From{}, msg)
}

func (c *officeClerk) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	verb, key, _ := strings.Cut(req.(*wrapperspb.StringValue).GetValue(), " ")
	if verb != "read" {
		c.count++
	}
	switch verb {
	case "hang":
		time.Sleep(8 * time.Second)
	case "risk":
		if !c.mended.Load() {
			return genserver.Stop(errors.New("out of ink"))
		}
	case "send":
		c.self.Send(entity.Address{Group: "others", Key: key}, wrapperspb.String("risk"))
	case "ask":
		time.Sleep(5 * time.Millisecond)
		id := fmt.Sprint(c.self.Key(), "/", c.count)
		if _, err := entity.CallOnce[any](c.self.Context(), entity.In("clerks", c.self.Role().Group), key, id, wrapperspb.String("add")); err != nil {
			return genserver.ReplyError(err)
		}
	}
	return genserver.Reply(wrapperspb.Int64(c.count))
}

// An office is one client of a cluster of clerks.
type office struct {
	*Member
	t      *testing.T
	mended *atomic.Bool
}

func inOffice(t *testing.T, f func(office)) {
	t.Helper()
	inOfficeWith(t, "", f)
}

// inOfficeWith plays faults meanwhile. The client is on m1.
func inOfficeWith(t *testing.T, faults string, f func(office)) {
	t.Helper()
	s, err := spec.Parse([]byte(`
cluster: office
members: {m1: {}, m2: {}, m3: {}}
applications: {clerk: {}}
groups: [{name: clerks, copies: 4, run: [clerk], standby: 1}, {name: others, copies: 3, run: [clerk]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	var mended, begun, done atomic.Bool
	apps := app.Registry{"clerk": entity.OfProps("", genserver.Props(func() genserver.Server { return &officeClerk{mended: &mended} }), entity.Config{}).App()}
	Run(t, s, apps, Replay("seed 1\n"+faults), Within(20*time.Second), Load(100*time.Millisecond, func(_ context.Context, m *Member) {
		if m.Name() == "m1" && !begun.Swap(true) {
			f(office{m, t, &mended})
			done.Store(true)
		}
	}))
	if !done.Load() {
		t.Error("the client has not finished")
	}
}

func (o office) call(group, key, msg string, within time.Duration) (int64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	count, err := entity.Call[*wrapperspb.Int64Value](ctx, entity.In(group, o.Active), key, wrapperspb.String(msg))
	return count.GetValue(), err
}

func (o office) counts(group, key, msg string, want int64, within time.Duration) {
	o.t.Helper()
	if got, err := o.call(group, key, msg, within); got != want || err != nil {
		o.t.Errorf("%s to %s: %d, %v; wanted %d", msg, key, got, err, want)
	}
}

// alarm returns the text of an alarm of any member; empty if none has it.
func (o office) alarm(name string) string {
	for _, m := range (&Cluster{run: o.run}).Members() {
		for _, a := range m.core.Findings() {
			if a.Name == name && slices.Contains(m.core.Status().Alarms, a.Text) {
				return a.Text
			}
		}
	}
	return ""
}

func TestAStuckKeyMovesAlone(t *testing.T) {
	inOffice(t, func(o office) {
		var moving []string
		for i := 0; len(moving) < 5; i++ {
			if key := fmt.Sprint(i); entity.Unit("clerks", key, 4) == "clerks/2" && entity.Unit("clerks", key, 8) != "clerks/2" {
				moving = append(moving, key)
				o.counts("clerks", key, "add", 1, time.Second)
			}
		}
		var calls sync.WaitGroup
		defer calls.Wait()
		calls.Go(func() {
			if _, err := o.call("clerks", moving[0], "hang", 3*time.Second); !errors.Is(err, active.ErrUncertain) {
				t.Errorf("the stuck call: %v", err)
			}
		})
		time.Sleep(100 * time.Millisecond)
		if err := setCopies(context.Background(), o.Member, 8); err != nil {
			t.Error(err)
		}
		time.Sleep(1500 * time.Millisecond)
		for _, key := range moving[1:] {
			o.counts("clerks", key, "add", 2, 100*time.Millisecond)
		}
		if _, err := o.call("clerks", moving[0], "read", time.Second); err == nil || !strings.Contains(err.Error(), "clerks/2 is still in a callback") {
			t.Errorf("the stuck key: %v", err)
		}
		if text := o.alarm(model.AlarmEntityStuck); !strings.Contains(text, fmt.Sprintf("%q", moving[0])) {
			t.Errorf("the alarm is %q", text)
		}
		o.counts("clerks", moving[0], "read", 1, 7*time.Second)
		if text := o.alarm(model.AlarmEntityStuck); text != "" {
			t.Error(text)
		}
	})
}

func TestAFailingMessageRaisesAnAlarm(t *testing.T) {
	inOffice(t, func(o office) {
		o.counts("clerks", "ann", "send bob", 1, time.Second)
		time.Sleep(3 * time.Second)
		if text := o.alarm(model.AlarmMessageFailing); !strings.Contains(text, `to "bob" from "ann" of clerks`) || !strings.Contains(text, "out of ink") {
			t.Errorf("the alarm is %q", text)
		}
		o.mended.Store(true)
		time.Sleep(4 * time.Second)
		o.counts("others", "bob", "read", 1, time.Second)
		if text := o.alarm(model.AlarmMessageFailing); text != "" {
			t.Error(text)
		}
		for i := range 12 { // some are on other members, and none waits for a scan
			key := fmt.Sprint(i)
			o.counts("clerks", key, "send "+key, 1, time.Second)
			time.Sleep(50 * time.Millisecond)
			o.counts("others", key, "read", 1, time.Second)
		}
	})
}

func TestADrainDoesNotStallNestedCalls(t *testing.T) {
	long.Test(t)
	inOffice(t, func(o office) {
		var calls sync.WaitGroup
		defer calls.Wait()
		clerks, end := entity.In("clerks", o.Active), time.Now().Add(time.Second)
		for i := range 8 {
			calls.Go(func() {
				outer, inner := fmt.Sprint("outer", i), fmt.Sprint("inner", i)
				var n int64
				for ; time.Now().Before(end); n++ {
					began := time.Now()
					_, err := entity.CallOnce[any](context.Background(), clerks, outer, fmt.Sprint(n), wrapperspb.String("ask "+inner))
					if took := time.Since(began); err != nil || took > 700*time.Millisecond {
						t.Errorf("%s: %v after %v", outer, err, took)
					}
				}
				o.counts("clerks", outer, "read", n, process.DefaultTimeout)
				o.counts("clerks", inner, "read", n, process.DefaultTimeout)
			})
		}
		time.Sleep(100 * time.Millisecond)
		target, _ := o.Active("clerks/1")
		drain := model.Wish{What: model.Drain, Member: target.Activation().Member}
		if _, err := o.core.Control().Do(context.Background(), drain); err != nil {
			t.Error(err)
		}
		if calls.Wait(); target.Activation().Member == drain.Member {
			t.Error("the unit has not moved")
		}
		if err := o.core.Control().End(context.Background(), drain); err != nil {
			t.Error(err)
		}
	})
}
