//go:build process

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// TestAPauseEndsByItself at its time, though the member is killed that led and was active. Until then nothing starts where it has not been.
func TestAPauseEndsByItself(t *testing.T) {
	s := newSite(t, "fast")
	s.edit(t, "standby: [daemon]}}\n", "standby: [daemon]}}\n  - {name: solo, on: [a1, b1], run: [daemon]}\n")
	s.startPair(t)
	on := func(member string) func(admin.Status) bool {
		return func(st admin.Status) bool {
			g, _ := st.Group("solo")
			return g.Active == member && g.Phase == record.Running.String()
		}
	}
	s.await(t, "w1", "active on a1", on("a1"))
	s.ready(t, "a1", "b1", "w1")
	s.must(t, "b1", "group", "transfer", "gendac.cluster", "--to", "a1")
	s.must(t, "b1", "pause", "--until", "8s", "--reason", "rewiring")
	wishes, err := (admin.Client{Addr: s.running["b1"].Admin}).Controls().Wishes(t.Context())
	if err != nil || len(wishes) != 1 || wishes[0].Until.IsZero() {
		t.Fatalf("%+v, %v", wishes, err)
	}
	s.running["a1"].Kill()
	delete(s.running, "a1")
	paused := ""
	s.await(t, "b1", "active on b1", func(st admin.Status) bool {
		if _, why, _ := s.ask(t, "b1", "why", "solo"); strings.Contains(why, "rewiring") {
			paused = why
		}
		return on("b1")(st)
	})
	t.Logf("while it was paused:\n%s", paused)
	began := time.Time{}
	s.await(t, "b1", "told since when", func(st admin.Status) bool {
		g, _ := st.Group("solo")
		began = g.ActiveSince
		return !began.IsZero()
	})
	if early := wishes[0].Until.Sub(began); early > 0 {
		t.Errorf("it started %v before the end of the pause", early)
	}
	if said := s.must(t, "b1", "wishes"); strings.Contains(said, "rewiring") {
		t.Errorf("the pause is still there:\n%s", said)
	}
}
