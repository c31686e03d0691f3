package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A chore is a message to a labourer, who notes its number. The zero value reads the notes.
type chore struct {
	entity.Returns[choreNotes]
	Number int
	Takes  time.Duration
	Panics bool
	Via    []string      // the keys that the handler passes a further chore on to, one through the other
	Then   time.Duration // what that chore takes
	Tells  bool          // the first of them is told, and not asked
}

// choreNotes is the state of a labourer.
type choreNotes struct {
	Done []int
	Ends int // the calls of Terminate
}

func init() {
	entity.Register[chore]("chore")
	entity.Register[choreNotes]("choreNotes")
}

// A quarry has what senders and labourers have seen in one run.
type quarry struct {
	endTakes time.Duration

	mu       sync.Mutex
	last     int
	accepted map[string][]int // by key, the chores whose senders got no error
	ends     map[string]int
	errs     []error
}

// send numbers a chore, and notes its outcome.
func (q *quarry) send(ctx context.Context, to *entity.Group, key string, c chore, tells bool) (err error) {
	q.mu.Lock()
	q.last++
	c.Number = q.last
	q.mu.Unlock()
	if tells {
		err = to.Tell(ctx, key, c)
	} else {
		_, err = entity.Ask(ctx, to, key, c)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if err != nil {
		q.errs = append(q.errs, err)
	} else if !c.Panics {
		q.accepted[key] = append(q.accepted[key], c.Number)
	}
	return err
}

// failures returns the errors that senders have got so far.
func (q *quarry) failures() []error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.errs
}

type labourer struct {
	genserver.Defaults
	quarry *quarry
	self   *entity.Entity
	notes  choreNotes
}

func (l *labourer) Init(ctx *genserver.Context) error {
	l.self = entity.From(ctx)
	process.After(ctx, 50*time.Millisecond, struct{}{})
	return l.self.Keep(&l.notes)
}

// HandleInfo is a ticker.
func (l *labourer) HandleInfo(ctx *genserver.Context, tick any) genserver.Return {
	l.self.ReadOnly()
	process.After(ctx, 500*time.Millisecond, tick)
	return genserver.NoReply()
}

func (l *labourer) HandleCast(ctx *genserver.Context, msg any) genserver.Return {
	l.HandleCall(ctx, genserver.From{}, msg)
	return genserver.NoReply()
}

func (l *labourer) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	c := req.(chore)
	if c.Number == 0 {
		return genserver.Reply(l.notes)
	}
	time.Sleep(c.Takes)
	if c.Panics {
		panic("planted")
	}
	if len(c.Via) > 0 {
		ctx, cancel := context.WithTimeout(l.self.Context(), 20*time.Second)
		defer cancel()
		_ = l.quarry.send(ctx, l.self.Group("quarry"), c.Via[0], chore{Takes: c.Then, Via: c.Via[1:]}, c.Tells)
	}
	l.notes.Done = append(l.notes.Done, c.Number)
	return genserver.Reply(choreNotes{})
}

func (l *labourer) Terminate(_ *genserver.Context, reason error) {
	if _, hasPanicked := errors.AsType[*process.PanicError](reason); hasPanicked {
		return
	}
	l.quarry.mu.Lock()
	l.quarry.ends[l.self.Key()]++
	l.quarry.mu.Unlock()
	time.Sleep(l.quarry.endTakes)
	l.notes.Ends++
}

// missing returns how many accepted chores and calls of Terminate have left no trace in the stored states.
func (q *quarry) missing(t *testing.T, labourers *entity.Group) (n int) {
	t.Helper()
	q.mu.Lock()
	all := maps.Clone(q.accepted)
	q.mu.Unlock()
	for key, accepted := range all {
		notes, err := entity.Ask(context.Background(), labourers, key, chore{})
		if err != nil {
			t.Error(err)
		}
		if sorted := slices.Sorted(slices.Values(notes.Done)); len(slices.Compact(sorted)) != len(notes.Done) {
			t.Errorf("%s has done a chore twice: %v", key, notes.Done)
		}
		undone := slices.DeleteFunc(slices.Clone(accepted), func(number int) bool { return slices.Contains(notes.Done, number) })
		q.mu.Lock()
		unstoredEnds := q.ends[key] - notes.Ends
		q.mu.Unlock()
		if lost := len(undone) + unstoredEnds; lost > 0 {
			t.Logf("%s lacks the chores %v, and %d ends", key, undone, unstoredEnds)
			n += lost
		}
	}
	return n
}

// A plannedStop ends the role of the unit quarry/1, which is on the member from.
type plannedStop struct {
	name      string
	isCommand bool // it has an outcome that can fail
	do        func(ctx context.Context, client, from *Member) error
}

func wishing(w model.Wish) func(context.Context, *Member, *Member) error {
	return func(ctx context.Context, client, from *Member) error {
		w := w
		if w.What == model.Drain {
			w.Member = from.Name()
		}
		_, err := client.core.Control().Do(ctx, w)
		if w.What.Stands() {
			err = errors.Join(err, client.core.Control().End(ctx, w))
		}
		return err
	}
}

var plannedStops = []plannedStop{
	{"drain", true, wishing(model.Wish{What: model.Drain})},
	{"move", true, wishing(model.Wish{What: model.Move, Unit: model.Unit{Group: "quarry", Copy: "1"}})},
	{"restart", true, wishing(model.Wish{What: model.Restart, Unit: model.Unit{Group: "quarry", Copy: "1"}})},
	{"halt", false, wishing(model.Wish{What: model.Halt, Unit: model.Unit{Group: "quarry", Copy: "1"}})},
	{"member", false, func(ctx context.Context, _, from *Member) error {
		defer from.run.causes.open(cause{kind: sentAway, member: from.Name()})()
		from.leaving.Store(true)
		return from.core.Stop(ctx, false)
	}},
	{"copies", false, func(ctx context.Context, client, _ *Member) error { return setCopies(ctx, client, 7) }},
}

// inQuarry runs a scene on a member that does not have the unit quarry/1, which from has.
func inQuarry(t *testing.T, q *quarry, c entity.Config, scene func(client, from *Member, labourers *entity.Group)) {
	t.Helper()
	s, err := spec.Parse([]byte(`
cluster: quarry
members: {m1: {}, m2: {}, m3: {}}
applications: {labourer: {}}
groups: [{name: quarry, copies: 5, run: [labourer], standby: 1}]
`))
	if err != nil {
		t.Fatal(err)
	}
	q.accepted, q.ends = map[string][]int{}, map[string]int{}
	props := genserver.Props(func() genserver.Server { return &labourer{quarry: q} })
	apps := app.Registry{"labourer": entity.OfProps("", props, c).App()}
	var begun, done atomic.Bool
	Run(t, s, apps, Replay("seed 1\n"), Within(50*time.Second), Load(time.Second, func(_ context.Context, m *Member) {
		first, _ := m.Active("quarry/1")
		at := first.Activation().Member
		if at == "" || at == m.Name() || begun.Swap(true) {
			return
		}
		members := (&Cluster{run: m.run}).Members()
		scene(m, members[slices.IndexFunc(members, func(m *Member) bool { return m.Name() == at })], entity.In("quarry", m.Active))
		done.Store(true)
	}))
	if !done.Load() {
		t.Error("the scene has not finished")
	}
}

// keyInFirstUnit returns a key of quarry/1 that leaves it among seven copies.
func keyInFirstUnit(prefix string) string {
	for i := 0; ; i++ {
		if key := prefix + strconv.Itoa(i); entity.Unit("quarry", key, 5) == "quarry/1" && entity.Unit("quarry", key, 7) != "quarry/1" {
			return key
		}
	}
}

// countedIn returns the number of messages that a failed command names.
func countedIn(err error) (n int) {
	if found := regexp.MustCompile(`(\d+) messages`).FindStringSubmatch(fmt.Sprint(err)); found != nil {
		n, _ = strconv.Atoi(found[1])
	}
	return n
}

// TestAPlannedStopOfEntitiesLosesNothingInSilence draws backlogs, nested requests, panics and slow ends. Each accepted chore and each
// change of Terminate is stored once, or is counted in a command that has failed. Only a backlog beyond the limit may fail one.
func TestAPlannedStopOfEntitiesLosesNothingInSilence(t *testing.T) {
	for seed := range uint64(entitySeeds() * len(plannedStops)) {
		stop := plannedStops[int(seed)%len(plannedStops)]
		t.Run(fmt.Sprint(seed, "-", stop.name), func(t *testing.T) {
			d := rand.New(rand.NewPCG(seed, 116))
			q := &quarry{endTakes: []time.Duration{0, 10 * time.Millisecond, 4 * time.Second}[d.IntN(3)]}
			isTooLong := stop.isCommand && int(seed)/len(plannedStops)%3 == 1
			nests := q.endTakes < time.Second && stop.name != "copies" && stop.name != "halt"
			inQuarry(t, q, entity.Config{Batch: d.IntN(2) == 0}, func(client, from *Member, labourers *entity.Group) {
				ctx, cancel := context.WithTimeout(context.Background(), 45*time.Second)
				defer cancel()
				keys := []string{keyInFirstUnit("a"), keyInFirstUnit("b"), "c", "d", "e", "f"}
				for _, key := range keys {
					takes := []time.Duration{5 * time.Millisecond, 200 * time.Millisecond, 2 * time.Second}[d.IntN(3)]
					for range 1 + d.IntN(min(40, int(12*time.Second/takes))) {
						c := chore{Takes: takes, Panics: d.IntN(30) == 0, Tells: d.IntN(2) == 0}
						for hop := range d.IntN(3) {
							if nests { // each hop has keys of its own, so no two handlers wait for each other
								c.Via = append(c.Via, fmt.Sprint("hop", hop, "-", d.IntN(6)))
							}
						}
						_ = q.send(ctx, labourers, key, c, true)
					}
				}
				for i := 0; isTooLong && i < 40; i++ {
					_ = q.send(ctx, labourers, keyInFirstUnit("long"), chore{Takes: time.Second}, true)
				}
				err := stop.do(ctx, client, from)
				time.Sleep(min(18*time.Second, 42*time.Second-(client.run.now()-client.run.opened)))
				missing, counted := q.missing(t, labourers), countedIn(err)
				if missing > counted || (err != nil) != isTooLong || (missing > 0) != isTooLong {
					t.Errorf("%d are missing, and the stop has said: %v", missing, err)
				}
				if errs := q.failures(); len(errs) > 0 && !isTooLong {
					t.Errorf("%d requests have failed, the first with: %v", len(errs), errs[0])
				}
			})
		})
	}
}

// The handlers of other units keep calling and telling one key, while another has a short backlog.
func TestOutsideMailDoesNotProlongTheStopOfEntities(t *testing.T) {
	q := &quarry{}
	inQuarry(t, q, entity.Config{}, func(client, from *Member, labourers *entity.Group) {
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		var senders sync.WaitGroup
		busy := keyInFirstUnit("busy")
		_ = q.send(ctx, labourers, keyInFirstUnit("a"), chore{Takes: 2 * time.Second}, true)
		for i := range 8 {
			senders.Go(func() {
				for key := fmt.Sprint("outside", i); ctx.Err() == nil && entity.Unit("quarry", key, 5) != "quarry/1"; time.Sleep(100 * time.Millisecond) {
					_ = q.send(context.Background(), labourers, key, chore{Via: []string{busy}, Then: 100 * time.Millisecond, Tells: i%2 == 0}, false)
				}
			})
		}
		began := time.Now()
		if err := plannedStops[1].do(ctx, client, from); err != nil || time.Since(began) > 3*time.Second {
			t.Errorf("the move has taken %v: %v", time.Since(began), err)
		}
		cancel()
		senders.Wait()
		time.Sleep(10 * time.Second)
		began = time.Now()
		if err := plannedStops[1].do(context.Background(), client, from); err != nil || time.Since(began) > 200*time.Millisecond {
			t.Errorf("the move of an idle unit has taken %v: %v", time.Since(began), err)
		}
		if missing := q.missing(t, labourers); missing > 0 || len(q.failures()) > 0 {
			t.Errorf("%d are missing; errors: %v", missing, q.failures())
		}
	})
}

func TestAHungHandlerCostsAMoveOnlyItsOwnCast(t *testing.T) {
	q := &quarry{}
	inQuarry(t, q, entity.Config{Timeout: 2 * time.Second}, func(client, from *Member, labourers *entity.Group) {
		for _, takes := range []time.Duration{5 * time.Second, time.Second, time.Second} {
			_ = q.send(context.Background(), labourers, keyInFirstUnit("a"), chore{Takes: takes}, true)
		}
		err := plannedStops[1].do(context.Background(), client, from)
		if missing := q.missing(t, labourers); missing != 1 || countedIn(err) != 1 {
			t.Errorf("%d are missing, and the move has said: %v", missing, err)
		}
	})
}

func TestACastWaitsForAnotherUnitOfItsMemberToMove(t *testing.T) {
	q := &quarry{endTakes: time.Second}
	inQuarry(t, q, entity.Config{}, func(client, from *Member, labourers *entity.Group) {
		for i := range 40 { // some are in other units of that member
			key := fmt.Sprint("inner", i)
			_ = q.send(context.Background(), labourers, key, chore{}, false)
			_ = q.send(context.Background(), labourers, keyInFirstUnit(key), chore{Takes: 500 * time.Millisecond, Via: []string{key}}, true)
		}
		if err := plannedStops[0].do(context.Background(), client, from); err != nil || len(q.failures()) > 0 || q.missing(t, labourers) > 0 {
			t.Errorf("the drain has said: %v; requests have failed with: %v", err, q.failures())
		}
	})
}
