//go:build !race

package likeness

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
)

// A play is one run of a sample, with all that was seen in it.
type play struct {
	sample
	name    string // of the top actor and of its group
	isBare  bool
	journal journal
	peerAt  func(*actor.ActorSystem) *actor.PID
	isDead  func(*actor.ActorSystem) bool

	mu       sync.Mutex
	began    time.Time // of the script
	pids     map[place]*actor.PID
	labels   map[string]string // by actor id
	births   map[int]int       // by part
	seen     map[string][]sight
	until    time.Time  // from here on, an intended difference may show
	because  difference // which one
	deeds    map[int][]deed
	effects  map[effect]int
	stashed  map[effect]int
	notDone  map[int]error // the calls of which gendac has said so
	events   map[int]int   // how many each persistent part has written
	cancels  []func()
	problems []problem
}

type place struct {
	part   int
	system *actor.ActorSystem
}

type sight struct {
	at   time.Time
	what string
}

type effect struct{ message, part int }

func newPlay(s sample, number int) *play {
	return &play{
		sample: s, name: fmt.Sprintf("p%03d", number), journal: newJournal(),
		pids: map[place]*actor.PID{}, labels: map[string]string{}, births: map[int]int{}, seen: map[string][]sight{},
		deeds: map[int][]deed{}, effects: map[effect]int{}, stashed: map[effect]int{}, notDone: map[int]error{}, events: map[int]int{},
	}
}

func (p *play) lock() (unlock func()) {
	p.mu.Lock()
	return p.mu.Unlock
}

var generatedName = regexp.MustCompile(`\$[^/]*`)

// general returns a name without what differs between any two runs.
func (p *play) general(id string) string {
	return generatedName.ReplaceAllLiteralString(strings.Replace(id, p.name, "top", 1), "$")
}

func (p *play) born(part int, c actor.Context) {
	id := c.Self().GetId()
	if part == p.front && strings.Contains(p.general(id), "~") { // its predecessor is abandoned, and has yet to get Stopping
		p.differs(calleeEnds)
	}
	defer p.lock()()
	if p.labels[id] == "" {
		p.births[part]++
		p.labels[id] = fmt.Sprintf("%s (n%d.%d)", p.general(id), part, p.births[part])
	}
	pid := c.Self()
	if router, _, isWorker := strings.Cut(id, "/router/"); isWorker {
		pid = c.ActorSystem().NewLocalPID(router)
	}
	p.pids[place{part, c.ActorSystem()}] = pid
}

func (p *play) setPID(part int, system *actor.ActorSystem, pid *actor.PID) {
	defer p.lock()()
	p.pids[place{part, system}] = pid
}

func (p *play) pidOf(part int, system *actor.ActorSystem) *actor.PID {
	if part == peer {
		return p.peerAt(system)
	}
	defer p.lock()()
	if pid := p.pids[place{part, system}]; pid != nil {
		return pid
	}
	return system.NewLocalPID("unborn")
}

func (p *play) describe(v any) string {
	switch v := v.(type) {
	case *actor.PID:
		defer p.lock()()
		switch id := v.GetId(); {
		case v == nil:
			return "nobody"
		case p.labels[id] != "":
			return p.labels[id]
		case strings.HasPrefix(id, "future"), strings.HasPrefix(id, "gendac/call/"):
			return "a caller"
		default:
			return p.general(id)
		}
	case *wrapperspb.Int64Value, job, *job:
		return fmt.Sprintf("message %d, a %T", numberOf(v), v)
	case *wrapperspb.StringValue:
		return v.GetValue()
	case *actor.Touched:
		return "touched " + p.describe(v.GetWho())
	}
	return fmt.Sprintf("%T", v)
}

// record adds to one of the sequences that must be equal with and without gendac.
func (p *play) record(sequence string, what ...any) {
	defer p.lock()()
	p.seen[sequence] = append(p.seen[sequence], sight{time.Now(), fmt.Sprintf("%v", what)})
}

// differs ends the comparison, because the program has come to an intended difference.
func (p *play) differs(why difference) {
	defer p.lock()()
	if p.until.IsZero() {
		p.until, p.because = time.Now(), why
	}
}

func (p *play) isPastComparison() bool {
	defer p.lock()()
	return !p.until.IsZero()
}

// A job is a message of the script as a Go value.
type job struct{ Number int }

func init() { process.RegisterTypes(job{}) }

func numberOf(msg any) int {
	switch msg := msg.(type) {
	case job:
		return msg.Number
	case *job:
		return msg.Number
	}
	return int(msg.(*wrapperspb.Int64Value).GetValue())
}

func (p *play) message(st step) any {
	defer p.lock()()
	p.deeds[st.id] = st.deeds
	return []any{wrapperspb.Int64(int64(st.id)), job{st.id}, &job{st.id}}[(uint64(st.id)+p.seed)%3]
}

// takeEffect counts that a part has got a message. The actors of a killed member still run in this process, and have no effects.
func (p *play) takeEffect(id, part int, system *actor.ActorSystem) (deeds []deed, isNew bool) {
	if p.isDead(system) {
		return nil, false
	}
	defer p.lock()()
	p.effects[effect{id, part}]++
	return p.deeds[id], p.effects[effect{id, part}] == 1
}

func (p *play) expectAgain(msg any, part int) {
	defer p.lock()()
	p.stashed[effect{numberOf(msg), part}]++
}

func (p *play) countEvent(part int) {
	defer p.lock()()
	p.events[part]++
}

func (p *play) atEnd(cancel func()) {
	defer p.lock()()
	p.cancels = append(p.cancels, cancel)
}

func (p *play) cancelTimers() {
	defer p.lock()()
	for _, cancel := range p.cancels {
		cancel()
	}
}
