package replicated

import (
	"encoding/json"
	"reflect"
	"slices"
)

// An agreement lets replicas with different types run one group. The log has the types in effect.
//
//  1. The types of a release take effect once every replica has them.
//  2. A caller leaves out the fields that it has not set. The leader refuses a request with a field or a number that is not in effect yet, and
//     removes a field that is no longer in effect.
//  3. A replica ignores a field that it lacks. If that changes what a request does, its digest shows it.
//  4. While replicas have different states, digests cover the parts that all have. When digests cover more again, the leader's state replaces
//     all others, since these may have missed changes of those parts.
//  5. A replica with a request type that was in effect earlier has been rolled back. The leader then refuses what that replica cannot read, as
//     it did during the rollout.
//  6. When a replica turns up that lacks a part of the state, or has been rolled back, the leader's state replaces all others too. That replica
//     may have applied entries without those parts.
//  7. A replica that has applied entries without a part of the state in effect compares its digests all the same. So it differs, unless that
//     part is empty, until the state of 6 comes. If all replicas have crashed into such a release, none stores a state that lacks writes.
//  8. A replica of gendac 0.8 undoes no panic. So panics are undone from the entry at which no replica is of that release, and until one turns
//     up again. The state of 6 then replaces whatever that replica has made of the entries in between.
type agreement struct {
	own      types
	inEffect types // zero until the log has some

	accepted    *part // the type of the requests that a leader accepts
	acceptsOwn  bool  // a leader accepts every request of this program
	digested    *part // nil: the whole state
	hasDigested bool  // this program has all parts of digested

	hasAppliedInPart bool // a request was applied without hasDigested, since the state or the types were last replaced

	limits []*part // types.RolledBack as of the end of a leader's log
}

// types is a stored format.
type types struct {
	State   *part `json:"state"`
	Request *part `json:"request"`

	History    []uint64 `json:"history,omitempty"`     // the hashes of the request types that have led to Request, the oldest first
	RolledBack []*part  `json:"rolled_back,omitempty"` // the request types of History to which some replicas have returned

	UndoesPanics bool `json:"undoes_panics,omitempty"` // see history
}

func (t types) bytes() []byte {
	data, _ := json.Marshal(t) // the types have only strings and integers
	return data
}

func parseTypes(data []byte) (t types) {
	_ = json.Unmarshal(data, &t) // types.bytes has written it, or it is empty
	return t
}

func agreementOf[S, Req any]() agreement {
	own := types{State: partOf(reflect.TypeFor[S](), nil), Request: partOf(reflect.TypeFor[Req](), nil), UndoesPanics: true}
	a := agreement{own: parseTypes(own.bytes())}
	a.TakeTypes(nil)
	return a
}

func (a *agreement) Types() []byte { return a.own.bytes() }

func (a *agreement) HasAppliedInPart() bool { return a.hasAppliedInPart }

func (a *agreement) hasTypes() bool { return a.inEffect.State != nil }

func (a *agreement) HasMoreStateThan(other []byte) bool {
	return len(other) > 0 && !a.own.State.isWithin(parseTypes(other).State)
}

// basis returns the types in effect, or this program's while there are none.
func (a *agreement) basis() types {
	if !a.hasTypes() {
		return a.own
	}
	return a.inEffect
}

func (a *agreement) TakeTypes(data []byte) {
	a.inEffect = parseTypes(data)
	a.limits = a.inEffect.RolledBack
	a.hasAppliedInPart = false
	basis := a.basis()
	a.accepted, a.acceptsOwn = basis.Request, a.own.Request.isWithin(basis.Request)
	a.digested, a.hasDigested = basis.State, basis.State.isWithin(a.own.State)
	if a.own.State.isWithin(basis.State) {
		a.digested = nil
	}
}

func (a *agreement) ProposedTypes(data []byte) { a.limits = parseTypes(data).RolledBack }

func (a *agreement) NextTypes(others [][]byte) (_ []byte, needsState bool) {
	basis := a.basis()
	if len(others) == 0 {
		return basis.succeededBy(a.own).bytes(), a.digested != nil || !a.hasDigested
	}
	next := basis.beside(a.own)
	next.UndoesPanics = a.inEffect.UndoesPanics
	for _, data := range others {
		other := parseTypes(data)
		next = next.beside(other)
		if !a.hasTypes() {
			next.Request = next.Request.sharedWith(other.Request)
		}
	}
	hasAppliedAll := a.hasDigested && basis.Request.isWithin(a.own.Request)
	return next.bytes(), a.hasTypes() && hasAppliedAll
}

// succeededBy returns the types in effect once every replica runs a release.
func (t types) succeededBy(release types) types {
	history, hash := t.History, release.Request.hash()
	if at := slices.Index(history, hash); at >= 0 {
		history = history[:at]
	}
	return types{
		State: release.State, Request: release.Request.after(t.Request), History: append(slices.Clip(history), hash),
		UndoesPanics: release.UndoesPanics,
	}
}

// beside returns the types in effect while only some replicas run a release.
func (t types) beside(release types) types {
	t.State = t.State.sharedWith(release.State)
	t.UndoesPanics = t.UndoesPanics && release.UndoesPanics
	hash := release.Request.hash()
	isRolledBack := slices.Contains(t.History, hash) && !t.Request.isWithin(release.Request)
	if isRolledBack && !slices.ContainsFunc(t.RolledBack, func(p *part) bool { return p.hash() == hash }) {
		t.RolledBack = append(slices.Clip(t.RolledBack), release.Request)
	}
	return t
}
