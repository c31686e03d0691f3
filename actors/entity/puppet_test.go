package entity_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A play gives each verb of a message a function. Like a note, a puppet first appends the rest of the message to its text, and by
// default answers with that. Init, Terminate and infos are the verbs "init", "terminate" and "info".
type play map[string]func(p *puppet) genserver.Return

type puppet struct {
	*entity.Entity
	site *site
	play play
	seen *journal
	ctx  *genserver.Context
	from genserver.From // of this call
	kept genserver.From // for a later answer
	arg  string
	text string
}

// A journal has the messages that puppets have seen, as KEY:MESSAGE.
type journal struct {
	mu    sync.Mutex
	lines []string
}

func (j *journal) add(line string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = append(j.lines, line)
}

func (j *journal) Write(line []byte) (int, error) {
	j.add(string(line))
	return len(line), nil
}

// containing counts the lines that have a text.
func (j *journal) containing(text string) int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(j.lines), func(line string) bool { return !strings.Contains(line, text) }))
}

func (j *journal) count(line string) int {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(j.lines), func(other string) bool { return other != line }))
}

type stage struct {
	*site
	seen  *journal
	props *actor.Props
}

func (s stage) saw(line string, times int) {
	s.t.Helper()
	if got := s.seen.count(line); got != times {
		s.t.Errorf("%q was seen %d times, wanted %d", line, got, times)
	}
}

func perform(t *testing.T, c entity.Config, verbs play, f func(*testing.T, stage)) {
	st := stage{seen: &journal{}}
	st.props = genserver.Props(func() genserver.Server { return &puppet{site: st.site, play: verbs, seen: st.seen} })
	runProps(t, st.props, c, func(t *testing.T, s *site) {
		st.site = s
		f(t, st)
	})
}

func (p *puppet) act(msg string) genserver.Return {
	p.seen.add(p.Key() + ":" + msg)
	verb, arg, _ := strings.Cut(msg, " ")
	p.arg, p.text = arg, p.text+arg
	if f := p.play[verb]; f != nil {
		return f(p)
	}
	return p.say()
}

func (p *puppet) say() genserver.Return { return genserver.Reply(text(p.text)) }

func (p *puppet) Init(ctx *genserver.Context) error {
	p.Entity, p.ctx = entity.From(ctx), ctx
	if err := p.Keep(&p.text); err != nil {
		return err
	}
	p.act("init")
	return nil
}

func (p *puppet) HandleCall(_ *genserver.Context, from genserver.From, req any) genserver.Return {
	p.from = from
	return p.act(req.(*wrapperspb.StringValue).GetValue())
}

func (p *puppet) HandleCast(ctx *genserver.Context, msg any) genserver.Return {
	return p.HandleCall(ctx, genserver.From{}, msg)
}

func (p *puppet) HandleInfo(*genserver.Context, any) genserver.Return { return p.act("info") }
func (p *puppet) Terminate(*genserver.Context, error)                 { p.act("terminate") }

func text(s string) *wrapperspb.StringValue { return wrapperspb.String(s) }

func at(key string) entity.Address { return entity.Address{Group: "notes", Key: key} }

func (s *site) casts(key, msg string) {
	s.t.Helper()
	if err := s.Cast(s.t.Context(), key, text(msg)); err != nil {
		s.t.Error(err)
	}
}

// beside runs f in a goroutine until that blocks.
func beside(all *sync.WaitGroup, f func()) {
	all.Go(f)
	actorstest.Sleep(0)
}

func (s *site) stats() entityhost.GroupStats {
	for _, g := range entityhost.Stats(s.system) {
		return g
	}
	return entityhost.GroupStats{}
}
