package replicated_test

import (
	"bytes"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

type item struct{ Count int }

type stock struct {
	List  []*item
	Items []item
	Rest  []item
	Marks []*struct{}
	Times []time.Time
	Mean  float64
	Name  string
}

func TestAStateThatASnapshotWouldChangeIsRefusedAndShown(t *testing.T) {
	for want, change := range map[string]func(*stock){
		"Items and state.List[0] share": func(s *stock) { s.Items = make([]item, 2); s.List = []*item{&s.Items[1]} },
		"Items and state.Rest share":    func(s *stock) { s.Items = make([]item, 2); s.Rest = s.Items[1:] },
	} {
		apply := func(s *stock, spoil bool) (int, error) {
			items := make([]item, 2)
			*s = stock{Items: items[:1], Rest: items[1:], List: []*item{{}, {}, nil}, Marks: []*struct{}{{}, {}}, Times: []time.Time{time.Unix(1, 0), time.Unix(1, 0)}}
			if spoil {
				change(s)
			}
			return 0, nil
		}
		t.Run(want, func(t *testing.T) {
			inNet(t, func(t *testing.T, n *net) {
				a := must(replicated.OpenBare(n.open, "a", apply))
				shows := func(when, want string) {
					actorstest.Sleep(0)
					if got := a.Group().View().Problem; !strings.Contains(got, want) || (got == "") != (want == "") {
						t.Errorf("%s: problem %q, want %q", when, got, want)
					}
				}
				must(a.Call(t.Context(), true))
				if _, err := a.Group().Snapshot(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("a backup: %v", err)
				}
				shows("after a backup", want)
				must(a.Call(t.Context(), false))
				must(a.Group().Snapshot(t.Context()))
				shows("after the repair", "")

				must(a.Call(t.Context(), true))
				b := must(replicated.OpenBare(n.open, "b", apply))
				shows("after a member has come", want)
				if err := b.Read(t.Context(), func(*stock) {}); err == nil {
					t.Error("the new member serves a state")
				}
			})
		})
	}
}

// panicLines counts the lines of a log that tell of the panic "boom".
type panicLines struct{ atomic.Int32 }

func (c *panicLines) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("boom")) {
		c.Add(1)
	}
	return len(line), nil
}

func TestEveryMemberLogsAPanicOfApply(t *testing.T) {
	inNet(t, func(t *testing.T, n *net) {
		var lines panicLines
		open := func(name string, cfg genleader.Config) (*genleader.Group, error) {
			cfg.Logger = slog.New(slog.NewTextHandler(&lines, nil))
			return n.open(name, cfg)
		}
		apply := func(*int, int) (int, error) { panic("boom") }
		a := must(replicated.OpenBare(open, "a", apply))
		must(replicated.OpenBare(open, "b", apply))
		_, err := a.Call(t.Context(), 0)
		actorstest.Sleep(time.Second)
		if err == nil || lines.Load() != 2 {
			t.Errorf("error %v, %d lines", err, lines.Load())
		}
	})
}

func TestALargeRequestIsRefusedAtOnce(t *testing.T) {
	inNet(t, func(t *testing.T, n *net) {
		a := must(replicated.OpenBare(n.open, "a", func(calls *int, _ string) (int, error) { *calls++; return *calls, nil }))
		if _, err := a.Call(t.Context(), strings.Repeat("y", 4<<20)); err == nil || !strings.Contains(err.Error(), "4194306 bytes") {
			t.Error(err)
		}
		if calls, err := a.Call(t.Context(), strings.Repeat("y", 4<<20-2)); calls != 1 {
			t.Error(calls, err)
		}
	})
}
