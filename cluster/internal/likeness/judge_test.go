//go:build !race

package likeness

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/plumbing/hangs"
)

// A difference is one that we intend. The manual lists them in these words.
type difference string

const (
	topStarts  difference = "The top actor starts."
	topFails   difference = "The top actor fails."
	calleeEnds difference = "The actor of `TakesCalls` ends."
	routerEnds difference = "A plain parent stops a router, at its own end or by its strategy."
	stopPanics difference = "A panic meets a stop."
	callFails  difference = "`active.Call` gets no answer."

	scriptEnds difference = "" // the program has met none
)

var differences = []difference{topStarts, topFails, calleeEnds, routerEnds, stopPanics, callFails}

// A problem is a broken rule. Shrinking keeps the rule.
type problem struct{ rule, text string }

// find is called with mu held.
func (p *play) find(rule, format string, args ...any) {
	p.problems = append(p.problems, problem{rule, fmt.Sprintf(format, args...)})
}

func (p *play) judgeReplay(part int, self string, replayed int) {
	defer p.lock()()
	if p.hasFixedName(part) && replayed < p.events[part] {
		p.find("journal lost", "%s has replayed %d of %d events", self, replayed, p.events[part])
	}
}

func (p *play) judgeEffects() {
	defer p.lock()()
	for e, times := range p.effects {
		if times > 1+p.stashed[e] {
			p.find("done twice", "n%d has got message %d %d times", e.part, e.message, times)
		}
		if err := p.notDone[e.message]; err != nil {
			p.find("done although denied", "n%d has got message %d, whose caller was told: %v", e.part, e.message, err)
		}
	}
}

// judgeEnd takes the trees that are left when every handler has returned.
func (p *play) judgeEnd(left []hangs.Hang) {
	defer p.lock()()
	for _, hang := range left {
		if strings.HasPrefix(hang.Instance, p.name) {
			p.find("never ends", "%s", hang.Why)
		}
	}
}

// judgeLikeness compares a play with that on bare Proto.Actor, which alone says how far.
func (p *play) judgeLikeness(bare *play) {
	defer p.lock()()
	span := bare.until.Sub(bare.began)
	sequences := maps.Clone(bare.seen)
	maps.Copy(sequences, p.seen)
	for _, name := range slices.Sorted(maps.Keys(sequences)) {
		if want, got := bare.sights(name, span), p.sights(name, span); !slices.Equal(want, got) {
			p.find("unlike", "%s\n    bare:   %v\n    gendac: %v", name, want, got)
		}
	}
}

func (p *play) sights(sequence string, span time.Duration) (all []string) {
	for _, s := range p.seen[sequence] {
		if s.at.Sub(p.began) < span {
			all = append(all, s.what)
		}
	}
	return all
}
