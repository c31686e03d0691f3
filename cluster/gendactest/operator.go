package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	// operatorName is who makes the wishes and versions of a script.
	operatorName = "gendactest"
	// moveWithin is the deadline of a wish that moves units.
	moveWithin = 10 * time.Second
)

// wishOf has the verbs of scripts that make a wish.
var wishOf = map[string]model.Asked{
	"switchover": model.Move, "move": model.Move, "restart": model.Restart, "rebalance": model.Rebalance, "clear": model.Clear,
	"block": model.Block, "drain": model.Drain, "unpermit": model.Bar, "halt": model.Halt, "lock": model.Lock, "pause-unit": model.Pause,
	"mode": model.Mode, "confirm-stopped": model.ConfirmStopped, "force": model.Move, "maintain": model.Maintain,
}

// operate begins an operation. The script goes on meanwhile; the operation is counted when the cluster has answered.
func (r *run) operate(f fault) {
	via := r.contact()
	names, err := r.resolve(f)
	if via == nil {
		err = admin.ErrNoLeader
	}
	if err != nil {
		r.judge.count(f, err)
		return
	}
	r.judge.note("the operator asks %s: %s", via.Name(), strings.Join(append([]string{f.what}, names...), " "))
	r.operating.Add(1)
	r.calls.Go(func() {
		defer r.operating.Add(-1)
		if _, is := wishOf[f.what]; is {
			r.wish(f, via, names)
		} else {
			r.answered(f, r.apply(via, f.what, names))
		}
	})
}

// answered counts an operation. A refusal is an answer like any other: the judge looks at what follows.
func (r *run) answered(f fault, err error) {
	switch {
	case errors.Is(err, admin.ErrNoLeader), errors.Is(err, admin.ErrStopping), errors.Is(err, admin.ErrOtherVersion), errors.Is(err, errNoChange):
		r.judge.count(f, err)
		return
	case errors.Is(err, admin.ErrUncertain):
		r.judge.note("%s has no answer", f.what)
		f.what += " (no answer)"
	case err != nil:
		r.judge.note("%s is refused: %v", f.what, err)
		f.what += " (refused)"
	}
	r.judge.count(f, nil)
}

// contact returns any member that knows of a leader; nil if there is none. It is for any goroutine.
func (r *run) contact() *Member {
	members := slices.DeleteFunc((&Cluster{run: r}).Members(), func(m *Member) bool {
		return !m.well() || m.view().Leader.Name == "" || m.core.Specification().Number == 0
	})
	if len(members) == 0 {
		return nil
	}
	d := chance(r.seed, 3, uint64(r.now()))
	return members[d.roll(len(members))]
}

// resolve returns the words of an operation with the names that members and units have now.
func (r *run) resolve(f fault) (names []string, err error) {
	for i, word := range f.on {
		switch noun := kinds[f.what].on[i]; {
		case noun == aUnit:
			word = r.unitNow(word)
		case noun == anyMember && strings.Contains(word, ":"):
			m := r.find(word)
			if m == nil {
				return nil, fmt.Errorf("nobody is %s", word)
			}
			word = m.Name()
		}
		names = append(names, word)
	}
	return names, nil
}

// unitNow returns the name that a unit of the first version has in the latest.
func (r *run) unitNow(name string) string {
	group, _, _ := strings.Cut(name, "/")
	if g := groupIn(r.spec, group); g != nil {
		return g.Name + name[len(group):]
	}
	return name
}

// wishFor returns the wish of a verb with some names.
func wishFor(verb string, names []string) model.Wish {
	w := model.Wish{What: wishOf[verb], By: operatorName, Force: verb == "force"}
	for i, noun := range kinds[verb].on {
		switch noun {
		case aUnit:
			w.Unit.Group, w.Unit.Copy, _ = strings.Cut(names[i], "/")
		case aMode:
			w.Mode = names[i]
		default:
			w.Member = names[i]
		}
	}
	return w
}

// wish makes a wish, and withdraws a standing one when its time is over.
func (r *run) wish(f fault, via *Member, names []string) {
	w, began := wishFor(f.what, names), time.Now()
	if w.What.Moves() {
		w.Until = began.Add(moveWithin)
	}
	caused := r.causes.begin(causesOf(w, r.first)...)
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	stored, err := via.core.Control().Ask(ctx, w)
	r.answered(f, err)
	if isRefusal(err) {
		r.causes.revoke(caused)
	}
	if !w.What.Stands() {
		go func() {
			r.awaitWish(via, stored)
			r.causes.end(caused)
		}()
		return
	}
	if err == nil {
		r.causes.stand(w, caused)
	}
	time.Sleep(f.last - time.Since(began))
	for !r.withdraw(w) && !r.judge.failed() {
		time.Sleep(missEvery)
	}
	r.conclude(caused, err)
}

// awaitWish returns when a member shows that a wish which moves units is over, or after moveWithin.
func (r *run) awaitWish(via *Member, w model.Wish) {
	isOver := func(known store.Wish) bool { return w.What.Moves() && w.ID != 0 && known.ID == w.ID && !known.Holds() }
	for until := r.now() + moveWithin; r.now() < until && !slices.ContainsFunc(via.core.Records().Wishes(), isOver); {
		time.Sleep(missEvery)
	}
}

// isRefusal says whether an answer means that nothing was stored.
func isRefusal(err error) bool { return err != nil && !errors.Is(err, admin.ErrUncertain) }

// conclude ends the causes of a request according to its answer.
func (r *run) conclude(caused []*cause, answer error) {
	switch {
	case answer == nil:
		r.causes.end(caused)
	case isRefusal(answer):
		r.causes.revoke(caused)
	default:
		r.causes.doubt(caused)
	}
}

// withdraw makes one attempt to end a standing wish. As for an operator, that ends all equal wishes.
func (r *run) withdraw(w model.Wish) bool {
	via, caused := r.contact(), r.causes.ofEqualWishes(w)
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	if via == nil || via.core.Control().End(ctx, w) != nil {
		return false
	}
	r.causes.end(caused)
	r.judge.note("the operator has withdrawn: %s", w.Subject())
	return true
}

// apply stores a mutation of the version that a member knows.
func (r *run) apply(via *Member, what string, names []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	r.applying.Add(1)
	defer r.applying.Add(-1)
	was, control := via.core.Specification(), via.core.Control()
	d := draft{first: r.first, previous: func() (*spec.Spec, error) {
		_, s, err := control.Version(ctx, was.Number-1)
		return s, err
	}}
	next, err := d.mutate(was.Spec, what, names)
	if err != nil {
		return err
	}
	r.mutated.Store(true)
	r.judge.admit(next.With(fleetOf(was.Spec)))
	caused := r.causes.begin(causesOfVersion(was.Spec, next)...)
	applied, err := control.Apply(ctx, next, admin.ApplyOptions{By: operatorName, Why: what, Expect: was.Number, StopRemoved: true})
	if err == nil && applied.Version.Digest != next.Digest() {
		r.judge.find("dropped", "%s has succeeded, and its version is not stored", what)
	}
	r.conclude(caused, err)
	return err
}

// restore goes back to the first version, plus the members that were added, so that Writes and invariants find the names that they know.
func (r *run) restore() bool {
	if !r.mutated.Load() || r.spec.Digest() == r.first.Digest() {
		return true
	}
	r.judge.note("the operator restores the first version")
	if err := r.apply(r.leader(), "restore", nil); err != nil && !errors.Is(err, errNoChange) {
		r.judge.find("restore", "all is well, and the first version cannot be applied again: %v", err)
	}
	r.mutated.Store(false)
	return r.settle("after the first version was restored")
}
