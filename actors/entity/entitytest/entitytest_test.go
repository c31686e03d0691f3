package entitytest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
)

type (
	session struct{ Wh int }
	charger struct {
		Current  *session
		Sessions []*session
		Billed   []time.Time
	}
	order struct {
		entity.Returns[string]
		Verb string
	}
	bill struct{ Cents int }
)

const month = 30 * 24 * time.Hour

func obey(self *entity.Entity, c *charger, o order) (string, error) {
	switch o.Verb {
	case "plug":
		c.Current = &session{}
		c.Sessions = append(c.Sessions, c.Current)
	case "meter":
		c.Current.Wh++
	case "subscribe":
		self.Send(self.Address(), bill{5}, entity.Named("fee"), entity.Every(month))
		self.Send(entity.Address{Group: "elsewhere", Key: "k"}, bill{1})
		self.Send(entity.Address{Group: "chargers", Key: "other"}, bill{2})
	default:
		self.Send(self.Address(), bill{9})
		return "", errors.ErrUnsupported
	}
	return self.Key(), self.Context().Err()
}

func chargers() *entity.Kind {
	return entity.Of("chargers", entity.OnCall(obey), entity.OnMessage(func(_ *entity.Entity, c *charger, _ bill) error {
		c.Billed = append(c.Billed, time.Now())
		return nil
	}))
}

func TestAKitShowsStateAndSendsAndMovesTimeOn(t *testing.T) {
	Run(t, func(t *testing.T, k *Kit) {
		if _, err := entity.Ask(t.Context(), k.In("chargers"), "a", order{}); err == nil || len(k.Sent()) > 0 {
			t.Errorf("a rejected turn has sent something, or has succeeded: %v", err)
		}
		if key, err := entity.Ask(t.Context(), k.In("chargers"), "a", order{Verb: "subscribe"}); key != "a" || err != nil {
			t.Fatal(key, err)
		}
		sent := k.Sent()
		if len(sent) != 3 || sent[0].Name != "fee" || sent[1].Message != (bill{1}) || len(State[charger](k, "chargers", "other").Billed) != 1 {
			t.Fatalf("%+v", sent)
		}
		k.Advance(2 * month)
		want := []time.Time{sent[0].Due, sent[0].Due.Add(month)}
		if got := State[charger](k, "chargers", "a").Billed; !slices.EqualFunc(got, want, time.Time.Equal) {
			t.Errorf("billed at %v, want %v", got, want)
		}
	}, chargers())
}

type complaints struct {
	testing.TB
	text string
}

func (c *complaints) Errorf(format string, args ...any) { c.text += fmt.Sprintf(format, args...) }

func TestASharedPointerFailsAtTheDesk(t *testing.T) {
	for _, accept := range [][]string{nil, {"state.Current shared"}} {
		kind := chargers()
		kind.Accept = accept
		Run(t, func(t *testing.T, k *Kit) {
			heard := &complaints{TB: t}
			k.t = heard
			for _, verb := range []string{"plug", "meter"} {
				if _, err := entity.Ask(t.Context(), k.In("chargers"), "a", order{Verb: verb}); err != nil {
					t.Fatal(err)
				}
			}
			if c := State[charger](k, "chargers", "a"); c.Current.Wh != 1 || c.Sessions[0].Wh != 0 {
				t.Errorf("the state was not loaded between the turns: %v, %v", c.Current, c.Sessions[0])
			}
			if strings.Contains(heard.text, "state.Current and state.Sessions[]") != (accept == nil) {
				t.Errorf("with %q accepted: %q", accept, heard.text)
			}
		}, kind)
	}
}
