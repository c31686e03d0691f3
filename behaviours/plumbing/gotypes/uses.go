package gotypes

import (
	"errors"
	"log/slog"
	"reflect"
	"sync"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// Uses finds the undeclared types among the messages of one actor system. Those work only until their receiver is on another member.
type Uses struct {
	system *actor.ActorSystem
	seen   sync.Map // the reflect.Type of each Go value that Note has looked at

	// Failed, if it is set before the first message, gets each error of a message that could not cross members because of its type.
	Failed func(error)
}

var usesID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*Uses) ExtensionID() extensions.ExtensionID { return usesID }

// UsesOf returns the Uses of a system.
func UsesOf(system *actor.ActorSystem) *Uses {
	return hostapi.ExtensionOf(system, usesID, func(system *actor.ActorSystem) *Uses { return &Uses{system: system} })
}

// Note takes a message to or from an application. It logs the first one of each undeclared type.
func (u *Uses) Note(msg any) {
	switch known := msg.(type) {
	case nil, proto.Message, error, actor.MessageBatch:
		return
	case interface{ Carried() (string, any) }:
		_, body := known.Carried()
		u.Note(body)
		return
	}
	t := reflect.TypeOf(msg)
	if _, isSeen := u.seen.Load(t); isSeen {
		return
	}
	if _, isSeen := u.seen.LoadOrStore(t, nil); !isSeen && forActors().byType[t] == nil {
		u.system.Logger().Warn("a message works only while its application is on this member", slog.Any("err", undeclared(t.String())))
	}
}

// NoteFailure takes the error of a message that could not be sent.
func (u *Uses) NoteFailure(err error) {
	if u.Failed != nil && errors.Is(err, ErrUndeclared) {
		u.Failed(err)
	}
}
