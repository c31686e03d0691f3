package entity_test

import (
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

var encodings atomic.Int32

// A countedText counts how often it is encoded.
type countedText string

func (c countedText) MarshalText() ([]byte, error) {
	encodings.Add(1)
	return []byte(c), nil
}

func (c *countedText) UnmarshalText(b []byte) error {
	*c = countedText(b)
	return nil
}

// A reader appends its messages to its text, except "read". Init and the end of "tick" change the text too.
type reader struct {
	genserver.Defaults
	text countedText
}

func (r *reader) Init(ctx *genserver.Context) error {
	err := entity.From(ctx).Keep(&r.text)
	r.text += "^"
	return err
}

func (r *reader) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	switch msg := req.(*wrapperspb.StringValue).GetValue(); msg {
	case "tick":
		process.After(ctx, time.Second, struct{}{})
		entity.From(ctx).ReadOnly()
	case "read":
		entity.From(ctx).ReadOnly()
	case "quit":
		entity.From(ctx).ReadOnly()
		return genserver.StopReply(nil, text(string(r.text)))
	default:
		r.text += countedText(msg)
	}
	return genserver.Reply(text(string(r.text)))
}

func (r *reader) HandleInfo(*genserver.Context, any) genserver.Return {
	r.text += "!"
	return genserver.NoReply()
}

func (r *reader) Terminate(*genserver.Context, error) { r.text += "$" }

func TestAReadOnlyTurnEncodesNothing(t *testing.T) {
	for _, batch := range []bool{false, true} {
		runProps(t, genserver.Props(func() genserver.Server { return &reader{} }), entity.Config{Batch: batch}, func(t *testing.T, s *site) {
			s.says("a", "", "read", "^")
			s.stored("a", `"^"`)
			s.says("a", "", "x", "^x")
			before := encodings.Load()
			s.says("a", "", "read", "^x")
			s.says("a", "1", "tick", "^x")
			if n := encodings.Load() - before; n != 0 {
				t.Errorf("reads have encoded the state %d times", n)
			}
			s.stored("a", `"^x"`)
			actorstest.Sleep(2 * time.Second)
			s.stored("a", `"^x!"`)
			s.says("a", "", "quit", "^x!")
			actorstest.Sleep(0)
			s.stored("a", `"^x!$"`)
		})
	}
}

// The dictionary has the limit of operations that a turn of this size needs.
func TestOneTurnSendsTenThousandMessages(t *testing.T) {
	const messages, keys = 10_000, 10
	verbs := play{"fan": does(func(p *puppet) {
		for i := range messages {
			p.Send(at(strconv.Itoa(i%keys)), text("add "+strconv.Itoa(i/keys%10)))
		}
	})}
	for name, store := range map[string]entity.Store{"dictionary": nil, "store": storetest.NewMemory()} {
		t.Run(name, func(t *testing.T) {
			props := genserver.Props(func() genserver.Server { return &puppet{play: verbs, seen: &journal{}} })
			runProps(t, props, entity.Config{Store: store, Batch: true}, func(_ *testing.T, s *site) {
				s.says("a", "1", "fan", "")
				actorstest.Sleep(2 * time.Second)
				for key := range keys {
					s.says(strconv.Itoa(key), "", "read", strings.Repeat("0123456789", messages/keys/10))
				}
			}, gdict.MaxOps(1<<16))
		})
	}
}
