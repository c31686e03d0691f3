package entity

import (
	"fmt"
	"reflect"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// A Handler is the function that an entity with the state S runs for one type of message. OnCall and OnMessage make them, for Of.
type Handler[S any] struct {
	message reflect.Type
	reply   reflect.Type
	request any // the zero value of message, if it has a reply
	handle  func(self *Entity, state *S, msg any) (reply any, err error)
}

// OnCall makes the handler of the request Q, which Ask and AskOnce send, and callers over HTTP. The compiler checks that it returns the
// reply that Q declares with Returns.
//
//	func deposit(self *entity.Entity, a *Account, d Deposit) (int64, error)
//
// What the function changes in the state, and what it sends with self.Send, is stored before the caller gets the reply. If it returns an
// error, all of that is undone, and the caller gets the error. AskOnce remembers it like a reply, unless it is ErrTryAgain. A request may
// also come as a durable message; its reply is then dropped.
//
// Q and R need no Register. They travel as JSON under the name of the type without its package, such as "Deposit". To rename a type while
// messages are stored or older members run, give Register the new type and the old name. OnCall panics if JSON would lose a field.
func OnCall[S any, Q Request[R], R any](handle func(self *Entity, state *S, req Q) (R, error)) Handler[S] {
	var zero Q
	derive[R]()
	h := handlerOf(func(self *Entity, state *S, req Q) (any, error) { return handle(self, state, req) })
	h.request, h.reply = zero, reflect.TypeFor[R]()
	return h
}

// OnMessage makes the handler of the message M, which has no reply: a durable message or a reminder of Entity.Send, or a cast of
// Group.Tell. If the function returns an error, its changes and sends are undone, and a durable message is tried again later.
//
// M is named like a request: see OnCall.
func OnMessage[S, M any](handle func(self *Entity, state *S, msg M) error) Handler[S] {
	return handlerOf(func(self *Entity, state *S, msg M) (any, error) { return nil, handle(self, state, msg) })
}

func handlerOf[S, M any](handle func(*Entity, *S, M) (any, error)) Handler[S] {
	message := reflect.TypeFor[M]()
	if message.Kind() == reflect.Interface {
		panic(fmt.Sprintf("entity: a handler of %v: give each concrete type a handler of its own", message))
	}
	derive[M]()
	return Handler[S]{message: message, handle: func(self *Entity, state *S, msg any) (any, error) { return handle(self, state, msg.(M)) }}
}

// A typedServer is the genserver of an entity that is made of handlers.
type typedServer[S any] struct {
	genserver.Defaults
	handlers   map[reflect.Type]Handler[S]
	migrations []Migration
	self       *Entity
	state      S
}

// Init implements genserver.Server.
func (s *typedServer[S]) Init(ctx *genserver.Context) error {
	s.self = From(ctx)
	return s.self.KeepVersion(&s.state, s.migrations...)
}

// HandleCall implements genserver.Server.
func (s *typedServer[S]) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	reply, err := s.handle(req)
	if err != nil {
		return genserver.ReplyError(err)
	}
	return genserver.Reply(reply)
}

// HandleCast implements genserver.Server.
func (s *typedServer[S]) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	if _, err := s.handle(msg); err != nil {
		return genserver.ReplyError(err)
	}
	return genserver.NoReply()
}

func (s *typedServer[S]) handle(msg any) (reply any, err error) {
	h, has := s.handlers[reflect.TypeOf(msg)]
	if !has {
		return nil, fmt.Errorf("%w: the group %s has no handler for %T", process.ErrUnsupported, s.self.Address().Group, msg)
	}
	if s.self.slot.unit.app.rehearsal != nil {
		mustRestore(s.self.state.Revert())
	}
	if reply, err = h.handle(s.self, &s.state, msg); err != nil {
		s.self.undo()
	}
	return reply, err
}

// undo takes back what the present callback has changed, sent and deleted. Every earlier callback must have been settled.
func (e *Entity) undo() {
	e.outbox, e.deletes = delivery.Outbox{}, false
	mustRestore(e.state.Undo())
	e.ReadOnly()
}

func mustRestore(err error) {
	if err != nil {
		panic(err) // it ends the actor, and the next one loads the state
	}
}
