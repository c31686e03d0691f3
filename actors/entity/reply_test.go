package entity_test

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
)

// runKindOnEachStore runs typed handlers as the group "notes", once on each store.
func runKindOnEachStore(t *testing.T, newKind func() *entity.Kind, f func(*testing.T, *site)) {
	for name, store := range map[string]entity.Store{"dictionary": nil, "memory": storetest.NewMemory()} {
		t.Run(name, func(t *testing.T) {
			run(t, entity.Config{Store: store}, func(t *testing.T, s *site) {
				kind := newKind()
				kind.Config.Store = store
				s.newApp = kind.App()
				s.restart()
				f(t, s)
			})
		})
	}
}

type answerWith struct {
	entity.Returns[any]
	Reply string
}

func TestAReplyThatCannotBeSentUndoesItsTurn(t *testing.T) {
	replies := map[string]struct {
		value any
		want  error
	}{
		"a map of any":          {map[string]any{"balance": 1}, entity.ErrCrashed},
		"an unknown type":       {struct{ N int }{1}, entity.ErrCrashed},
		"NaN":                   {math.NaN(), entity.ErrCrashed},
		"invalid protobuf":      {text("\xff"), entity.ErrCrashed},
		"protobuf without JSON": {&timestamppb.Timestamp{Nanos: -1}, entity.ErrCrashed},
		"too large":             {wrapperspb.Bytes(make([]byte, 32<<20)), entity.ErrTooLarge},
	}
	kind := func() *entity.Kind {
		return entity.Of("notes", entity.OnCall(func(self *entity.Entity, calls *int, req answerWith) (any, error) {
			*calls++
			self.Send(self.Address(), req, entity.After(time.Hour))
			return replies[req.Reply].value, nil
		}))
	}
	runKindOnEachStore(t, kind, func(t *testing.T, s *site) {
		for name, c := range replies {
			_, err := s.CallJSON(t.Context(), name, "", "answerWith", fmt.Appendf(nil, `{"Reply": %q}`, name))
			if !errors.Is(err, c.want) || errors.Is(err, entity.ErrRejected) {
				t.Errorf("%s in JSON: %v", name, err)
			}
			if name != "protobuf without JSON" {
				if _, err := entity.AskOnce(t.Context(), s.Group, name, "1", answerWith{Reply: name}); !errors.Is(err, c.want) {
					t.Errorf("%s: %v", name, err)
				}
			}
			if in, err := s.Inspect(t.Context(), name); err != nil || len(in.State)+len(in.Pending) > 0 {
				t.Errorf("%s has left %+v; %v", name, in, err)
			}
		}
	})
}
