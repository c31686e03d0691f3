package entityclient

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// answersAfter is a member that takes so long for each call. With zero it is down.
type answersAfter time.Duration

func (d answersAfter) CallEntity(ctx context.Context, _ admin.EntityCall) ([]byte, error) {
	if d == 0 {
		return nil, admin.ErrUnreachable
	}
	select {
	case <-time.After(time.Duration(d)):
		return []byte("7"), nil
	case <-ctx.Done():
		return nil, admin.ErrUncertain
	}
}

func TestASlowHandlerHasTheWholeDeadline(t *testing.T) {
	const down, quick, slow, silent = answersAfter(0), answersAfter(time.Second), answersAfter(3 * time.Second), answersAfter(time.Hour)
	for _, c := range []struct {
		id      string
		members []entityCaller
		took    time.Duration
		err     error
	}{
		{"1", []entityCaller{slow, slow}, 3 * time.Second, nil},
		{"1", []entityCaller{slow, down}, 3 * time.Second, nil},
		{"1", []entityCaller{silent, down, quick}, 3500 * time.Millisecond, nil},
		{"1", []entityCaller{silent, down}, 5 * time.Second, admin.ErrUncertain},
		{"", []entityCaller{silent, quick}, 5 * time.Second, admin.ErrUncertain},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			if _, err := (&Client{members: c.members}).send(t.Context(), admin.EntityCall{ID: c.id}); err != c.err || time.Since(began) != c.took {
				t.Errorf("%+v: %v after %v", c, err, time.Since(began))
			}
		})
	}
}
