package replicated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/grouptime"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
)

// A Kind is a genleader.Kind with Go types. Its methods take the actor system of a member, and work alike on servers and thin members.
type Kind[S, Req, Reply any] struct {
	*genleader.Kind
	// Accept consents to changes of the state's or the request's type that would keep a member from being ready. The alarm type-changed
	// names each entry. Set it before the member starts.
	Accept []string
	// MaxState bounds the state, in bytes of JSON with its timers and waiters. The default is a sixteenth of the member's memory. The leader's
	// limit counts: beyond it, calls fail with ErrFull and casts are dropped, except as WhenFull allows. The size is measured only now and
	// then, so the state can get somewhat larger. A negative value is no limit. Set it before the member starts.
	MaxState int

	versions  []version[S, Req, Reply]
	onDown    func(genleader.Member) Req
	whenFull  func(Req) bool
	questions map[string]answerer[S]
}

// Of declares a group whose requests apply carries out. To change what a request does, keep the former functions and add a later one: it takes
// over at one entry of the log, once every replica has it. From then on, a release without it cannot run the group, until
// "gendac group version" has returned to a former function.
//
// A state that is a map begins empty, and not nil. Of panics if a function is nil, or if JSON would lose a part of one of the three types.
func Of[S, Req, Reply any](name string, apply func(*S, Req) (Reply, error), later ...func(*S, Req) (Reply, error)) *Kind[S, Req, Reply] {
	k := newKind[S, Req, Reply](name)
	for _, plain := range slices.Insert(slices.Clone(later), 0, apply) {
		k.add(version[S, Req, Reply]{plain: plain})
	}
	return k
}

// OfEntries is Of for a function that takes its [Entry]: it sees the index, the time and the caller, can leave the caller waiting, and can set
// timers. Kind.Then adds later versions.
func OfEntries[S, Req, Reply any](name string, apply func(e *Entry[Req, Reply], state *S, request Req) (Reply, error)) *Kind[S, Req, Reply] {
	return newKind[S, Req, Reply](name).Then(apply)
}

// Then adds the next version, also to a kind from Of. Call it before the member starts. It returns k, and panics if apply is nil.
func (k *Kind[S, Req, Reply]) Then(apply func(e *Entry[Req, Reply], state *S, request Req) (Reply, error)) *Kind[S, Req, Reply] {
	k.add(version[S, Req, Reply]{ofEntry: apply})
	return k
}

func (k *Kind[S, Req, Reply]) add(v version[S, Req, Reply]) {
	if v.plain == nil && v.ofEntry == nil {
		panic(fmt.Sprintf("replicated: %s: the function of version %d is nil", k.Name(), len(k.versions)+1))
	}
	k.versions = append(k.versions, v)
}

func newKind[S, Req, Reply any](name string) *Kind[S, Req, Reply] {
	if err := checkTypes[S, Req, Reply](); err != nil {
		panic(fmt.Sprintf("replicated: %s: %v", name, err))
	}
	k := &Kind[S, Req, Reply]{questions: map[string]answerer[S]{}}
	k.Kind = genleader.Of(name, func() genleader.Behaviour {
		b := newBehaviour(k.versions, k.onDown)
		b.questions, b.consents = k.questions, k.Accept
		b.gauge.limit, b.whenFull = cmp.Or(k.MaxState, int(memory.Limit().State())), k.whenFull
		return b
	})
	return k
}

// OnDown turns the end of a process into a request, which is applied like any other. That happens at least once for each process that has had
// a replica or has made a Call or Cast, when it is known to be gone or has been silent for forget_after. By default that is a minute with
// package program, and an hour for a named member. To free a lock sooner, let it expire with [Entry.After].
//
// [genleader.Kind.Session] tells a process that it has been reported. A process is named as by Node.Self and genleader.Self.
// Call OnDown before the member starts. It returns k.
func (k *Kind[S, Req, Reply]) OnDown(request func(who genleader.Member) Req) *Kind[S, Req, Reply] {
	k.onDown = request
	return k
}

// WhenFull says which requests are still applied while the state is beyond MaxState: those that make room. The requests of timers, of OnDown
// and of callers that give up always are. Call WhenFull before the member starts. It returns k.
func (k *Kind[S, Req, Reply]) WhenFull(allows func(request Req) bool) *Kind[S, Req, Reply] {
	k.whenFull = allows
	return k
}

func (k *Kind[S, Req, Reply]) state(ctx context.Context, system *actor.ActorSystem) (s handle[S, Req, Reply], err error) {
	if s.group, err = k.Group(ctx, system); err != nil {
		return s, err
	}
	cfg := s.group.Config()
	replica, fits := cfg.Behaviour.(*behaviour[S, Req, Reply])
	if !fits {
		return s, fmt.Errorf("replicated: %s: the member runs a group of this name with other types: %T", k.Name(), cfg.Behaviour)
	}
	s.replica, s.isThin = replica, cfg.Thin
	return s, nil
}

// Call has every replica apply a request, and returns the result. By then a majority has the request. A panic of apply is undone and
// logged, and returned as a *process.PanicError after a short pause. A request of more than 4 MiB is refused. On a thin member, an error of
// apply keeps its text and works with errors.Is, but loses its type.
//
// Other errors are those of genleader.Group.LeaderCall: after genleader.ErrUncertain the request may have been applied, or may still be.
// While the group does not run on the member, it waits as genleader.Kind.Group does.
//
// After Entry.Wait, Call waits for the answer until ctx ends, across changes of the leader, and then fails with ErrGaveUp. If some version takes
// an Entry, Call may go on for a second after ctx has ended, and then still return an answer. A call that was left waiting and fails,
// also with genleader.ErrUncertain, holds nothing once its member reaches the leader again.
func (k *Kind[S, Req, Reply]) Call(ctx context.Context, system *actor.ActorSystem, request Req) (reply Reply, _ error) {
	s, err := k.state(ctx, system)
	if err != nil {
		return reply, err
	}
	return s.call(ctx, ctx, request, func(ctx context.Context) (*genleader.Group, error) { return k.Group(ctx, system) })
}

// Cast sends a request, which is lost if there is no leader for five seconds. An error says that it was not sent. It waits only while the group does not run on
// the member.
func (k *Kind[S, Req, Reply]) Cast(ctx context.Context, system *actor.ActorSystem, request Req) error {
	s, err := k.state(ctx, system)
	if err != nil {
		return err
	}
	return s.Cast(request)
}

// Read calls read with a state that has every request which was acknowledged before, on any member. It needs a majority. Read must be
// quick, and must neither change the state nor keep a part of it. A thin member fetches the whole state if that has changed, which a
// [Question] avoids.
func (k *Kind[S, Req, Reply]) Read(ctx context.Context, system *actor.ActorSystem, read func(state *S)) error {
	s, err := k.state(ctx, system)
	if err != nil {
		return err
	}
	return s.Read(ctx, read)
}

// Deadline converts a time of the group, such as the expiry of a lock, into one for context.WithDeadline on this member. That deadline passes
// before a timer for the group's time fires, whatever the wall clocks say. Deadline asks the leader, and writes nothing to the log.
func (k *Kind[S, Req, Reply]) Deadline(ctx context.Context, system *actor.ActorSystem, groupTime time.Time) (time.Time, error) {
	g, err := k.Group(ctx, system)
	if err != nil {
		return time.Time{}, err
	}
	asked := time.Now()
	answer, err := g.Consult(ctx, []byte{timeTopic})
	var present time.Time
	if err := cmp.Or(err, present.UnmarshalBinary(answer)); err != nil {
		return time.Time{}, err
	}
	return asked.Add(grouptime.AtLeast(groupTime.Sub(present))), nil
}

var errCannotWait = errors.New("a call through the actor cannot wait: use Kind.Call")

// CallTyped answers a process.Call to the actor of a Kind. Such a call gives up at once if it is left waiting, since nothing shows when its
// caller leaves.
func (b *behaviour[S, Req, Reply]) CallTyped(ctx context.Context, g *genleader.Group, request any) (any, error) {
	typed, fits := request.(Req)
	if !fits {
		return nil, fmt.Errorf("%w: got %T, want %T", genleader.ErrUnsupported, request, typed)
	}
	s := handle[S, Req, Reply]{replica: b, group: g, isThin: g.Config().Thin}
	ended, end := context.WithCancelCause(ctx)
	end(errCannotWait)
	return s.call(ctx, ended, typed, func(context.Context) (*genleader.Group, error) { return g, nil })
}
