package store_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestExpiredTokensMakeRoom(t *testing.T) {
	dict := gdicttest.Start(t).Dict()
	for _, c := range []struct {
		name  string
		valid time.Duration
		want  error
	}{
		{"ancient", -1000 * time.Hour, nil}, {"recent", -time.Hour, nil}, {"ci", -time.Hour, nil}, {"ci", time.Hour, nil}, {"ci", time.Hour, gdict.ErrConflict},
	} {
		if err := store.AddToken(t.Context(), dict, model.Token{Name: c.name, Until: time.Now().Add(c.valid)}); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	var names []string
	for _, token := range store.Tokens(dict) {
		names = append(names, token.Name)
	}
	if !slices.Equal(names, []string{"ci", "recent"}) {
		t.Errorf("the tokens are %q", names)
	}
}
