package delivery

import (
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
)

func TestOnlyADisplacedReminderIsBroughtBack(t *testing.T) {
	// Times are in minutes from the search. A first of 0 is that of release 0.7, and a want of 0 leaves the message alone.
	for name, c := range map[string]struct{ sent, first, due, every, want time.Duration }{
		"a repetition":              {-17, -7, 63, 10, 13},
		"sent by a clock ahead":     {53, 63, 63, 10, 13},
		"the same by 0.7":           {53, 0, 63, 10, 13},
		"a long first delay":        {-17, 63, 63, 10, 0},
		"a long first delay of 0.7": {-17, 0, 63, 10, 0},
		"a clock a little behind":   {-17, -7, 13, 10, 0},
		"no repetition":             {63, 0, 63, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			at := func(minutes time.Duration) time.Time {
				if minutes == 0 {
					return time.Time{}
				}
				return began.Add(minutes * time.Minute)
			}
			body, err := proto.Marshal(&wire.Durable{
				Message: &wire.Value{}, Every: int64(c.every * time.Minute), Sent: timing.Micros(at(c.sent)), First: timing.Micros(at(c.first)),
			})
			if err != nil {
				t.Fatal(err)
			}
			d := &NewScanner("g").Displaced
			d.note([]storage.Message{{To: storage.Address{Key: "k"}, Name: "n", Due: at(c.due), Body: body}}, began)
			for _, want := range []time.Time{{}, at(c.want)} {
				time.Sleep(5 * time.Minute)
				var got time.Time
				d.BringBack("k", nil, func(h storage.Handled) error {
					got = h.Again
					return nil
				})
				if !got.Equal(want) {
					t.Errorf("%s: after %v it is moved to %v, want %v", name, time.Since(began), got, want)
				}
			}
		})
	}
}

func TestAParkedReminderWaitsForNoDisplacedAttempt(t *testing.T) {
	body, err := proto.Marshal(&wire.Durable{Message: &wire.Value{}, Every: int64(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	now, m := time.Now(), storage.Message{Body: body}
	for wait, want := range map[time.Duration]bool{0: true, time.Hour: false, 2 * time.Hour: true} {
		if got := recurs(History{Again: now.Add(wait)}, m, now); got != want {
			t.Errorf("with its attempt in %v, it is tried: %t", wait, got)
		}
		if recurs(History{Again: now.Add(wait), Held: true}, m, now) {
			t.Errorf("with its attempt in %v, it is tried against the operator's will", wait)
		}
	}
}
