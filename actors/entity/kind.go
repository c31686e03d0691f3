package entity

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// A Kind is the entities of one group: its name, their code and their Config. Give it to program.Main, or give its App to a member.
// Change its fields before that.
type Kind struct {
	// Config has the settings of the group. Of turns Batch on, and exposes every request that has a handler.
	Config Config
	// Migrations convert stored state of former types, the oldest first: see Entity.KeepVersion. They are for a Kind from Of.
	Migrations []Migration
	// Accept consents to changes of the stored types that would keep a member from being ready, and to parts of the state that would raise
	// the alarm state-drifts. Each error and alarm names its entry, such as "Remind.Cents dropped".
	Accept []string

	group    string
	release  string                        // the import path of the package that has made it
	state    reflect.Type                  // nil unless Of has made it
	messages []reflect.Type                // the types that have a handler
	replies  map[reflect.Type]reflect.Type // the reply type of each request type
	props    func([]Migration) *actor.Props
}

// Of makes a kind of entities from a function for each message. An entity's state is an S, which starts as the zero value and is stored
// as Entity.Keep stores it. The name of the group is part of the stored keys: under another name the entities begin without state.
//
//	var accounts = entity.Of("accounts", entity.OnCall(deposit), entity.OnMessage(credit))
//
// Each entity is a genserver. So a genserver or genstatem of your own, which keeps an S, can take its place on the same data.
//
// Of panics if there is no handler, if two handlers have the same message, or if JSON would lose a field of S.
func Of[S any](group string, handlers ...Handler[S]) *Kind {
	if err := statecodec.Check(new(S)); err != nil {
		panic(fmt.Sprintf("entity: Of(%q): the state %v: %v", group, reflect.TypeFor[S](), err))
	}
	if len(handlers) == 0 || slices.ContainsFunc(handlers, func(h Handler[S]) bool { return h.handle == nil }) {
		panic(fmt.Sprintf("entity: Of(%q): give handlers from OnCall or OnMessage", group))
	}
	k := &Kind{group: group, state: reflect.TypeFor[S](), replies: map[reflect.Type]reflect.Type{}, release: callingPackage()}
	byMessage := map[reflect.Type]Handler[S]{}
	var requests []any
	for _, h := range handlers {
		if _, isTaken := byMessage[h.message]; isTaken {
			panic(fmt.Sprintf("entity: Of(%q): %v has two handlers", group, h.message))
		}
		byMessage[h.message] = h
		handled.LoadOrStore(handledIn{group, h.message}, []string(nil))
		k.messages = append(k.messages, h.message)
		if h.request != nil {
			requests = append(requests, h.request)
			k.replies[h.message] = h.reply
		}
	}
	k.Config = Config{Batch: true, Exposed: Expose(requests...)}
	k.props = func(migrations []Migration) *actor.Props {
		return genserver.Props(func() genserver.Server { return &typedServer[S]{handlers: byMessage, migrations: migrations} })
	}
	return k
}

// OfProps makes a kind of entities that are genservers, genstatems or plain actors. Use it for a state machine, or for an actor that you
// already have. Otherwise prefer [Of], whose types are compared with the stored ones before a release takes any key.
//
// One actor of props is spawned for each key. [From] gives it its key, and it calls [Entity.Keep] when it starts. A genserver or genstatem
// gets calls and casts as such. A plain actor gets both as they were sent, and answers a call with ctx.Respond, also after ReenterAfter or
// Forward; an error that it answers is the error of the call. A panic ends that actor alone. A dispatcher of props is not used.
//
// OfProps panics if props is nil.
func OfProps(group string, props *actor.Props, c Config) *Kind {
	if props == nil {
		panic(fmt.Sprintf("entity: OfProps(%q, nil, ...): give the Props of one entity", group))
	}
	return &Kind{Config: c, group: group, release: callingPackage(), props: func(migrations []Migration) *actor.Props {
		if len(migrations) > 0 {
			panic(fmt.Sprintf("entity: OfProps(%q) has Migrations: its actor has to give them to KeepVersion", group))
		}
		return props
	}}
}

// Group returns the name of the group.
func (k *Kind) Group() string { return k.group }

// App returns the application of the group, for an app.Registry. Use it with a specification of your own, as the only application of
// its group; otherwise prefer Entities of program.Program. It panics if a field of Config is negative, or if two messages with
// handlers have the same name.
func (k *Kind) App() func() app.App {
	c := k.Config.filled()
	if c.Exposed != nil {
		c.Exposed = Expose(c.Exposed.requests...) // an init function may have given them other names since
	}
	a := &application{props: k.props(slices.Clone(k.Migrations)), config: c, release: k.release, handled: map[string]*gotypes.Type{}, contract: k.contract()}
	a.keepsDay = k.Config.Remember == 0
	for _, message := range k.messages {
		handled.Store(handledIn{k.group, message}, a.contract.Accept)
		known, err := findType(message)
		if err != nil {
			continue // a protobuf message
		}
		if other := a.handled[known.Name]; other != nil {
			panic(fmt.Sprintf("entity: Of(%q): %v and %v have the same name: give one of them another with Register", k.group, other.Go, known.Go))
		}
		a.handled[known.Name] = known
	}
	return a.newHost
}
