package clustertime

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// peer answers with clocks that are so far ahead.
func peer(wall, cluster time.Duration, leads bool) Peer {
	return Peer{leads, func(context.Context) (Reading, error) {
		return Reading{time.Now().Add(wall), time.Now().Add(cluster), false}, nil
	}}
}

func TestOneWallClockDoesNotDecide(t *testing.T) {
	right, leader := peer(0, 0, false), peer(0, 0, true)
	down := Peer{Ask: func(context.Context) (Reading, error) { return Reading{}, errors.New("down") }}
	older := Peer{Leads: true, Ask: func(context.Context) (Reading, error) { return Reading{}, nil }}
	for _, wrong := range []time.Duration{time.Hour, -10 * time.Minute} {
		for name, c := range map[string]struct {
			first, then time.Duration // the error of the own wall clock at the start, and after a jump
			peers       []Peer
			soon, late  time.Duration // the error of the cluster time 20 s and a minute after the jump
		}{
			"it is wrong from the start":   {first: wrong, then: wrong, peers: []Peer{down, right, right}},
			"it is corrected":              {first: wrong, peers: []Peer{leader, right}},
			"it jumps":                     {then: wrong, peers: []Peer{leader, right}},
			"the leader is wrong":          {peers: []Peer{peer(wrong, wrong, true), right}},
			"of two, the follower":         {first: wrong, then: wrong, peers: []Peer{leader}},
			"of two, the leader":           {then: wrong, peers: []Peer{right}},
			"the leader of two has jumped": {peers: []Peer{peer(wrong, 0, true)}},
			"two of four jump alike":       {then: wrong, peers: []Peer{peer(wrong, 0, true), right, right}},
			"it is cut off":                {then: wrong, peers: []Peer{down, down}},
			"it is alone":                  {then: wrong, late: wrong},
			"its peers tell no time":       {then: wrong, peers: []Peer{older}, late: wrong},
			"a second clock confirms it":   {then: wrong, peers: []Peer{peer(wrong, 0, true)}, soon: wrong, late: wrong},
		} {
			synctest.Test(t, func(t *testing.T) {
				var own atomic.Int64
				own.Store(int64(c.first))
				clock := New(func() time.Duration { return time.Duration(own.Load()) })
				go clock.Run(t.Context(), func() []Peer { return c.peers })
				clock.Await(t.Context())
				own.Store(int64(c.then))
				for i, want := range []time.Duration{0, c.soon, c.late} {
					time.Sleep(time.Duration(i) * 20 * time.Second)
					if got := time.Until(clock.Now()); got != want {
						t.Errorf("%s by %v: at look %d the time is off by %v, want %v", name, wrong, i, got, want)
					}
				}
			})
		}
	}
}

func TestDurationsAreConvertedAndDatesAreNot(t *testing.T) {
	for _, ahead := range []time.Duration{0, time.Hour, -time.Hour} {
		clock, soon := New(func() time.Duration { return ahead }), time.Now().Add(time.Minute)
		if got := clock.FromCaller(soon).Sub(soon); !agree(got, ahead) {
			t.Errorf("a duration has moved by %v, want %v", got, ahead)
		}
		for _, date := range []time.Time{{}, soon.Round(0), soon.AddDate(5000, 0, 0)} {
			if got := clock.FromCaller(date); !got.Equal(date) {
				t.Errorf("the date %v has become %v", date, got)
			}
			if got := clock.FromLocal(clock.ToLocal(date)); !agree(got.Sub(date), 0) || (ahead == 0 && !got.Equal(date)) {
				t.Errorf("%v has come back as %v", date, got)
			}
		}
	}
}

func TestAConfirmedTimeOutranksANewLeadersClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		survivor, restarted := New(nil), New(func() time.Duration { return time.Hour })
		as := func(c *Clock, leads bool) []Peer {
			return []Peer{{leads, func(context.Context) (Reading, error) { return c.Read(), nil }}}
		}
		var peers atomic.Value
		peers.Store([]Peer{peer(0, 0, true)})
		go survivor.Run(t.Context(), func() []Peer { return peers.Load().([]Peer) })
		survivor.Await(t.Context())
		peers.Store(as(restarted, true))
		time.Sleep(2 * confirmEvery)
		go restarted.Run(t.Context(), func() []Peer { return as(survivor, false) })
		time.Sleep(2 * confirmEvery)
		if a, b := time.Until(survivor.Now()), time.Until(restarted.Now()); a != 0 || b != 0 {
			t.Errorf("the times are off by %v and %v", a, b)
		}
	})
}
