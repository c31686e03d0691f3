package replicated

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
)

// A Kind is a genleader.Kind with Go types. Its methods take the actor system of a member, and work alike on servers and thin members.
type Kind[S, Req, Reply any] struct {
	*genleader.Kind
	// Accept consents to changes of the state's or the request's type that would keep a member from being ready. The alarm type-changed
	// names each entry. Set it before the member starts.
	Accept []string

	onDown func(genleader.Member) Req
}

// Of declares a group whose requests apply carries out. To change what a request does, keep the former functions and add a later one: it takes
// over at one entry of the log, once every replica has it. From then on, a release without it cannot run the group.
//
// A state that is a map begins empty, and not nil. Of panics if a function is nil, or if JSON would lose a part of one of the three types.
func Of[S, Req, Reply any](name string, apply func(*S, Req) (Reply, error), later ...func(*S, Req) (Reply, error)) *Kind[S, Req, Reply] {
	versions := slices.Insert(slices.Clone(later), 0, apply)
	for i, version := range versions {
		if version == nil {
			panic(fmt.Sprintf("replicated: %s: the function of version %d is nil", name, i+1))
		}
	}
	if err := checkTypes[S, Req, Reply](); err != nil {
		panic(fmt.Sprintf("replicated: %s: %v", name, err))
	}
	k := &Kind[S, Req, Reply]{}
	k.Kind = genleader.Of(name, func() genleader.Behaviour {
		b := newBehaviour(versions, k.onDown)
		if state := reflect.ValueOf(b.state).Elem(); state.Kind() == reflect.Map {
			state.Set(reflect.MakeMap(state.Type()))
		}
		return b
	})
	return k
}

// OnDown turns the end of a process into a request, which is applied like any other. That happens at least once for each process that has had
// a replica or has made a Call or Cast, when it is known to be gone. A process is named as by Node.Self and genleader.Self. Call OnDown before the
// member starts. It returns k.
func (k *Kind[S, Req, Reply]) OnDown(request func(who genleader.Member) Req) *Kind[S, Req, Reply] {
	k.onDown = request
	return k
}

func (k *Kind[S, Req, Reply]) state(ctx context.Context, system *actor.ActorSystem) (s State[S, Req, Reply], err error) {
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

// Call is State.Call. While the group does not run on the member, it waits as genleader.Kind.Group does.
func (k *Kind[S, Req, Reply]) Call(ctx context.Context, system *actor.ActorSystem, request Req) (reply Reply, _ error) {
	s, err := k.state(ctx, system)
	if err != nil {
		return reply, err
	}
	return s.Call(ctx, request)
}

// Cast is State.Cast. It waits only while the group does not run on the member.
func (k *Kind[S, Req, Reply]) Cast(ctx context.Context, system *actor.ActorSystem, request Req) error {
	s, err := k.state(ctx, system)
	if err != nil {
		return err
	}
	return s.Cast(request)
}

// Read is State.Read.
func (k *Kind[S, Req, Reply]) Read(ctx context.Context, system *actor.ActorSystem, read func(state *S)) error {
	s, err := k.state(ctx, system)
	if err != nil {
		return err
	}
	return s.Read(ctx, read)
}

// CallTyped answers a process.Call to the actor of a Kind.
func (b *behaviour[S, Req, Reply]) CallTyped(ctx context.Context, g *genleader.Group, request any) (any, error) {
	typed, fits := request.(Req)
	if !fits {
		return nil, fmt.Errorf("%w: got %T, want %T", genleader.ErrUnsupported, request, typed)
	}
	s := State[S, Req, Reply]{replica: b, group: g, isThin: g.Config().Thin}
	return s.Call(ctx, typed)
}
