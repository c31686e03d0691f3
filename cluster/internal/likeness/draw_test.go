//go:build !race

package likeness

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// A sample is one generated program.
type sample struct {
	seed  uint64
	parts []part // parents come first, and the top is 0
	front int    // the part that gets the script's messages; it has TakesCalls unless it is the top
	steps []step
}

type kind string

const (
	absent      kind = "" // taken out by shrinking
	plain       kind = "plain"
	persistent  kind = "persistent"
	server      kind = "genserver"
	machine     kind = "genstatem"
	pool        kind = "pool"
	group       kind = "group"
	supervising kind = "supervisor"
)

func (k kind) hasContext() bool { return k == plain || k == persistent || k == pool }
func (k kind) isRouter() bool   { return k == pool || k == group }
func (k kind) spawns() bool     { return k == plain || k == persistent || k == supervising }

// A part is one actor of a tree, or one router with its workers.
type part struct {
	kind    kind
	parent  int
	spawn   string // the method by which a plain parent spawns it
	variant int    // chooses a supervisor's strategy and shutdown, a group's routee, and whether an actor forwards Started
	options []string
}

// A step is one message from outside. Each actor that gets it does its deeds, and answers unless its last deed says otherwise.
type step struct {
	id         int
	at         time.Duration
	way        string
	isFar      bool   // it is sent from a member that does not run the pair
	switchover string // under faults: "own" or "peer" is moved just before
	deeds      []deed
}

type deed struct {
	by     int
	verb   string
	target int
}

var ways = []string{"call", "call", "call", "future", "future", "send", "request", "header", "touch", "batch", "answered batch"}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func pickKey[V any](r *rand.Rand, from map[string]V) string {
	return pick(r, slices.Sorted(maps.Keys(from))...)
}

func draw(seed uint64) sample {
	r := rand.New(rand.NewPCG(seed, 1))
	s := sample{seed: seed}
	s.drawTree(r)
	var at time.Duration
	for id := range 2 + r.IntN(10) {
		gap := pick(r, time.Millisecond, 20*time.Millisecond, 500*time.Millisecond, 3*time.Second)
		at += 1 + time.Duration(r.Int64N(int64(gap)))
		way := pick(r, ways...)
		mayCross := !strings.HasSuffix(way, "batch") // a batch is no protobuf message
		s.steps = append(s.steps, step{
			id: id, at: at, way: way, isFar: r.IntN(2) == 0 && mayCross, deeds: s.drawDeeds(r),
			switchover: pick(r, "own", "own", "peer", "", "", "", "", "", "", "", "", ""),
		})
	}
	return s
}

func (s *sample) drawTree(r *rand.Rand) {
	var parents []int
	for i := range 2 + r.IntN(5) {
		p := part{kind: pick(r, plain, plain, plain, persistent, supervising), parent: -1, spawn: "SpawnNamed", variant: r.IntN(60)}
		if i > 0 {
			p.kind = pick(r, plain, plain, plain, persistent, persistent, server, machine, pool, group, supervising)
			p.parent = pick(r, parents...)
			if s.parts[p.parent].kind != supervising {
				p.spawn = pick(r, "SpawnNamed", "SpawnNamed", "SpawnNamed", "Spawn", "SpawnPrefix")
			}
		}
		if i == 1 && (s.parts[0].kind == supervising || r.IntN(8) == 0) {
			s.front, p.kind = 1, pick(r, plain, plain, plain, persistent, server, pool)
		}
		if p.kind == group && s.parts[p.parent].kind == supervising { // its routee must run before its Props are made
			p.kind = pool
		}
		for p.kind.hasContext() && r.IntN(2) == 0 {
			p.options = append(p.options, pickKey(r, options))
		}
		if p.kind.spawns() {
			parents = append(parents, i)
		}
		s.parts = append(s.parts, p)
	}
}

// drawDeeds draws the way of one message, which meets no part twice.
func (s *sample) drawDeeds(r *rand.Rand) (deeds []deed) {
	met := map[int]bool{}
	for by := s.front; ; {
		met[by] = true
		for s.parts[by].kind.hasContext() && r.IntN(2) == 0 {
			deeds = append(deeds, deed{by, pickKey(r, habits), r.IntN(len(s.parts))})
		}
		if r.IntN(12) == 0 {
			deeds = append(deeds, deed{by: by, verb: takeLong})
		}
		next := r.IntN(len(s.parts))
		handler := s.handlerOf(next)
		switch {
		case r.IntN(25) == 0 || (by != s.front && r.IntN(4) == 0):
			return append(deeds, deed{by: by, verb: panics})
		case !s.parts[by].kind.hasContext() || met[handler] || s.parts[handler].kind == supervising:
			return deeds
		case r.IntN(8) == 0:
			return append(deeds, deed{by, pickKey(r, passes), peer})
		}
		deeds = append(deeds, deed{by, pick(r, "Forward", pickKey(r, passes)), next})
		by = handler
	}
}

// handlerOf returns the part that handles what is sent to a part. The routee of a group is an elder sibling, or else the parent.
func (s *sample) handlerOf(i int) int {
	if s.parts[i].kind != group {
		return i
	}
	for elder, p := range s.parts[:i] {
		if p.parent == s.parts[i].parent && p.kind != absent && !p.kind.isRouter() {
			return elder
		}
	}
	return s.parts[i].parent
}

func (s *sample) childrenOf(parent int) (children []int) {
	for i, p := range s.parts {
		if p.parent == parent && p.kind != absent {
			children = append(children, i)
		}
	}
	return children
}

// hasFixedName reports whether the program gives a part and all its ancestors their names.
func (s *sample) hasFixedName(i int) bool {
	return i < 0 || (s.parts[i].spawn == "SpawnNamed" && s.hasFixedName(s.parts[i].parent))
}

func without[T any](all []T, i int) []T { return slices.Delete(slices.Clone(all), i, i+1) }

// smaller returns the samples that lack one thing, the greatest gains first.
func (s *sample) smaller() (all []sample) {
	add := func(edit func(*sample)) {
		c := sample{s.seed, slices.Clone(s.parts), s.front, slices.Clone(s.steps)}
		edit(&c)
		all = append(all, c)
	}
	for i := range s.steps {
		add(func(c *sample) { c.steps = without(c.steps, i) })
	}
	isTarget := map[int]bool{}
	for i, st := range s.steps {
		for j, d := range st.deeds {
			if isTarget[d.target] = true; d.target != peer {
				isTarget[s.handlerOf(d.target)] = true
			}
			add(func(c *sample) { c.steps[i].deeds = without(st.deeds, j) })
		}
		if st.switchover != "" {
			add(func(c *sample) { c.steps[i].switchover = "" })
		}
	}
	for i, p := range s.parts {
		if i > s.front && p.kind != absent && !isTarget[i] && len(s.childrenOf(i)) == 0 {
			add(func(c *sample) { c.parts[i] = part{} })
		}
		for j := range p.options {
			add(func(c *sample) { c.parts[i].options = without(p.options, j) })
		}
	}
	return all
}

func (s *sample) String() string {
	var b strings.Builder
	for i, p := range s.parts {
		if p.kind != absent {
			fmt.Fprintf(&b, "  n%d: %s, variant %d, by %s of n%d, with %v\n", i, p.kind, p.variant, p.spawn, p.parent, p.options)
		}
	}
	for _, st := range s.steps {
		fmt.Fprintf(&b, "  %v: %s %d to n%d, far: %v, switchover: %q, deeds (by, verb, target): %v\n", st.at, st.way, st.id, s.front, st.isFar, st.switchover, st.deeds)
	}
	return b.String()
}
