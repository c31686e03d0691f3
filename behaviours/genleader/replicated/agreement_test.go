package replicated

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
)

type (
	Narrow struct{ Add int8 }
	Wide   struct{ Add, Times int }

	nested[T any] struct {
		List  []T
		ByKey map[string]*T
		Next  *nested[T]
	}
)

// accepted returns what a replica with the request Now reads of a request, or the leader's refusal. The type Before was in effect before Now.
func accepted[Before, Now, Leader, Caller any](request Caller) string {
	before, now := agreementOf[int, Before](), agreementOf[int, Now]()
	now.TakeTypes(before.Types())
	inEffect, _ := now.NextTypes(nil)
	leader := newBehaviour[int, Leader, int](nil, nil)
	leader.TakeTypes(inEffect)
	msg, _ := newBehaviour[int, Caller, int](nil, nil).message(callID{}, request)
	msg, err := leader.accept(genleader.Member{}, msg)
	if err != nil {
		return err.Error()
	}
	var read Now
	if hasUnknown, err := decodeKnown(parseBroadcast(msg).body, &read); hasUnknown || err != nil {
		return "unreadable"
	}
	return fmt.Sprint("read ", read)
}

func TestNothingEntersTheLogThatAReplicaCannotRead(t *testing.T) {
	type (
		short = *wrapperspb.Int64Value
		long  = *durationpb.Duration
		deep  = nested[Wide]
	)
	inDeep := accepted[nested[Narrow], nested[Narrow], deep, deep]
	for name, c := range map[string]struct{ got, want string }{
		"added, unset":       {accepted[Narrow, Narrow, Wide](Wide{Add: 1}), "read {1}"},
		"added, set":         {accepted[Narrow, Narrow, Wide](Wide{1, 2}), "request.Times is 2"},
		"an older leader":    {accepted[Narrow, Narrow, Narrow](Wide{1, 2}), "request.Times is 2"},
		"in effect":          {accepted[Narrow, Wide, Wide](Wide{300, 2}), "read {300 2}"},
		"too wide":           {accepted[Narrow, Narrow, Wide](Wide{Add: 300}), "request.Add is 300"},
		"dropped":            {accepted[Wide, Narrow, Narrow](Wide{1, 2}), "read {1}"},
		"dropped, and back":  {accepted[Wide, Narrow, Wide](Wide{1, 2}), "read {1}"},
		"embedded":           {accepted[Narrow, Narrow, struct{ Wide }](struct{ Wide }{Wide{1, 2}}), "request.Times is 2"},
		"nested, unset":      {inDeep(deep{List: []Wide{{Add: 1}}, ByKey: map[string]*Wide{"a": {}, "b": nil}}), "read {[{1}]"},
		"nested, set":        {inDeep(deep{Next: &deep{Next: &deep{List: []Wide{{1, 2}}}}}), "request.Next.Next.List[].Times is 2"},
		"in a map":           {inDeep(deep{ByKey: map[string]*Wide{"a": {1, 2}}}), "request.ByKey.a.Times is 2"},
		"protobuf, unset":    {accepted[short, short, long](&durationpb.Duration{Seconds: 1}), "read value:1"},
		"protobuf, set":      {accepted[short, short, long](&durationpb.Duration{Nanos: 1}), "request.#2 is set"},
		"protobuf, in a map": {accepted[map[int]short, map[int]short, map[int]long](map[int]long{1: {Nanos: 1}}), "request[].#2 is set"},
		"protobuf, dropped":  {accepted[long, short, short](&durationpb.Duration{Seconds: 1, Nanos: 1}), "read value:1"},
	} {
		if !strings.HasPrefix(c.got, c.want) {
			t.Errorf("%s: %s, want %s", name, c.got, c.want)
		}
	}
}

func restoredAs[To, From any](t *testing.T, from *behaviour[From, int, int]) *behaviour[To, int, int] {
	t.Helper()
	image, err := from.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	to := newBehaviour[To, int, int](nil, nil)
	install, err := to.Restore(image.(*bytes.Reader))
	if err != nil {
		t.Fatal(err)
	}
	install()
	return to
}

func replicaWith[S any](state S) *behaviour[S, int, int] {
	b := newBehaviour[S, int, int](nil, nil)
	b.state = &state
	return b
}

func TestADroppedFieldIsKeptAndNotCompared(t *testing.T) {
	for _, key := range []string{"a", "\xff"} { // the second needs the exact form
		wide := replicaWith(nested[Wide]{List: []Wide{{1, 2}}, Next: &nested[Wide]{ByKey: map[string]*Wide{key: {3, 4}}}})
		type dropped = nested[struct{ Add int }]
		narrow := restoredAs[dropped](t, wide)
		shared, _ := wide.NextTypes([][]byte{narrow.Types()})
		wide.TakeTypes(shared)
		narrow.TakeTypes(shared)
		wasEqual := wide.StateDigest() == narrow.StateDigest()
		narrow.state.List = append(narrow.state.List, struct{ Add int }{5})
		if !wasEqual || wide.StateDigest() == narrow.StateDigest() {
			t.Errorf("%q: digests do not follow the shared fields", key)
		}
		back := restoredAs[nested[Wide]](t, restoredAs[dropped](t, narrow)).state
		if got := fmt.Sprint(back.List, back.Next.ByKey[key]); got != "[{1 2} {5 0}] &{3 4}" {
			t.Errorf("%q: %s", key, got)
		}
	}
}

func TestASnapshotKeepsWhatIsShared(t *testing.T) {
	type state struct {
		Blobs     [][]byte
		ByID, Old map[int]struct{ *Wide }
		List      []*Wide
	}
	blob, one := []byte("abc"), &Wide{Add: 1}
	byID := map[int]struct{ *Wide }{1: {one}, 2: {one}, 3: {&Wide{Add: 1}}}
	original := replicaWith(state{[][]byte{blob, blob, blob[1:]}, byID, byID, []*Wide{one, nil, one}})
	restored := restoredAs[state](t, restoredAs[state](t, original))
	for _, s := range []*state{original.state, restored.state} {
		s.Blobs[0][0], s.List[0].Add, s.Old[4] = 'x', 7, s.Old[3]
	}
	if original.StateDigest() != restored.StateDigest() {
		t.Errorf("%+v has become %+v", original.state, restored.state)
	}
}

// afterEdit returns a state after a release with the state Narrower has edited it and stored a snapshot, or "refused".
func afterEdit[Narrower, Wider any](t *testing.T, state Wider, edit func(Narrower)) string {
	t.Helper()
	narrow := restoredAs[Narrower](t, replicaWith(state))
	edit(*narrow.state)
	if _, err := narrow.Snapshot(); errors.As(err, new(*ledger.DroppedFieldsError)) {
		return "refused"
	}
	return fmt.Sprint(*restoredAs[Wider](t, narrow).state)
}

func TestNoSnapshotLosesADroppedField(t *testing.T) {
	type (
		job      struct{ Name, Status string }
		noted    struct{ Name, Status, Note string }
		withID   struct{ ID, Status string }
		notedID  struct{ ID, Status, Note string }
		score    struct{ Points float64 }
		notedSum struct{ Points, Bonus float64 }
	)
	jobs := []noted{{"a", "new", "1"}, {"b", "new", "2"}}
	finish := func(list []job) { list[0].Status = "done" }
	finishIn := func(lists map[string][]job) {
		for _, list := range lists {
			finish(list)
		}
	}
	for name, c := range map[string]struct{ got, want string }{
		"slice":          {afterEdit(t, jobs, finish), "refused"},
		"array":          {afterEdit(t, (*[2]noted)(jobs), func(l *[2]job) { finish(l[:]) }), "refused"},
		"pointers":       {afterEdit(t, []*noted{&jobs[0]}, func(l []*job) { l[0].Status = "done" }), "refused"},
		"nested":         {afterEdit(t, [][]noted{jobs}, func(l [][]job) { finish(l[0]) }), "refused"},
		"in a map":       {afterEdit(t, map[string][]noted{"k": jobs}, finishIn), "refused"},
		"the exact form": {afterEdit(t, map[string][]noted{"\xff": jobs}, finishIn), "refused"},
		"a new NaN":      {afterEdit(t, &notedSum{1, 2}, func(s *score) { s.Points = math.NaN() }), "refused"},
		"twins":          {afterEdit(t, &[]noted{{"a", "new", "1"}, {"a", "new", "2"}}, func(l *[]job) { *l = (*l)[1:] }), "refused"},
		"never set":      {afterEdit(t, []noted{{"a", "new", ""}}, finish), "[{a done }]"},
		"removed":        {afterEdit(t, &jobs, func(l *[]job) { *l = (*l)[1:] }), "&[{b new 2}]"},
		"with an ID":     {afterEdit(t, []notedID{{"a", "new", "1"}}, func(l []withID) { l[0].Status = "done" }), "[{a done 1}]"},
		"protobuf": {
			afterEdit(t, []*durationpb.Duration{{Seconds: 1, Nanos: 2}}, func(l []*wrapperspb.Int64Value) { l[0].Value = 3 }),
			fmt.Sprint([]*durationpb.Duration{{Seconds: 3, Nanos: 2}}),
		},
	} {
		if c.got != c.want {
			t.Errorf("%s: %s, want %s", name, c.got, c.want)
		}
	}
}

func TestALeaderTellsARollbackFromADrop(t *testing.T) {
	narrow, wide := agreementOf[int, Narrow](), agreementOf[int, Wide]()
	for name, c := range map[string]struct {
		releases   []agreement
		isRollback bool
	}{
		"dropped":                   {[]agreement{wide}, false},
		"rolled back":               {[]agreement{narrow, wide}, true},
		"dropped a second time":     {[]agreement{wide, narrow, wide}, false},
		"rolled back a second time": {[]agreement{narrow, wide, narrow, wide}, true},
	} {
		var inEffect []byte
		for _, release := range c.releases {
			release.TakeTypes(inEffect)
			inEffect, _ = release.NextTypes(nil)
		}
		leader := newBehaviour[int, Wide, int](nil, nil)
		leader.TakeTypes(inEffect)
		next, _ := leader.NextTypes([][]byte{narrow.Types()})
		leader.ProposedTypes(next)
		for request, isRefused := range map[Wide]bool{{Add: 1}: false, {Times: 2}: c.isRollback} {
			msg, _ := leader.message(callID{}, request)
			if _, err := leader.accept(genleader.Member{}, msg); (err != nil) != isRefused {
				t.Errorf("%s, %+v: %v", name, request, err)
			}
		}
		lacking := narrow
		lacking.TakeTypes(inEffect)
		if _, needsState := lacking.NextTypes([][]byte{wide.Types()}); needsState {
			t.Errorf("%s: the state of a leader that has ignored a field replaces the others", name)
		}
	}
}

func TestTheStateOfALeaderThatLacksAFieldReplacesNoOther(t *testing.T) {
	leader, other := agreementOf[struct{ Add int }, int](), agreementOf[Wide, int]()
	leader.TakeTypes(other.Types())
	if _, needsState := leader.NextTypes([][]byte{other.Types()}); needsState {
		t.Error("the other replicas would lose the field")
	}
}

// sendsState reports whether the leader's state replaces all others when every replica has gone from the state Before to the state Now.
func sendsState[Before, Now any]() bool {
	before, now := agreementOf[Before, int](), agreementOf[Now, int]()
	now.TakeTypes(before.Types())
	_, needsState := now.NextTypes(nil)
	return needsState
}

// Servers that start a release together are never seen with different types. One of them may still have replayed writes without their field.
func TestTheLeadersStateReplacesTheOthersWhenAllGainOrLoseAField(t *testing.T) {
	type (
		plain struct{ Name string }
		noted struct{ Name, Note string }
	)
	for name, c := range map[string]struct{ got, want bool }{
		"the same fields": {sendsState[noted, noted](), false},
		"a further field": {sendsState[plain, noted](), true},
		"a dropped field": {sendsState[noted, plain](), true},
	} {
		if c.got != c.want {
			t.Errorf("%s: %v, want %v", name, c.got, c.want)
		}
	}
}

func TestAnEntryThat08HasLoggedKeepsItsHalfThroughALaterUndo(t *testing.T) {
	b := newBehaviour([]version[int, int, int]{{plain: func(sum *int, n int) (int, error) { *sum += n; panic("boom") }}}, nil)
	for i, request := range []string{"1", "10"} {
		at, msg := place{index: uint64(i + 1), version: 1, logger: noLogger}, unstamped(callID{}, []byte(request))
		b.history.add(at, msg)
		b.step(at, msg)
		b.TakeTypes(b.Types())
	}
	if *b.state != 1 {
		t.Errorf("the sum is %d, want 1", *b.state)
	}
}

func TestPanicsAreUndoneOnlyWhileEveryReplicaCan(t *testing.T) {
	leader, wider := agreementOf[struct{ Add int }, int](), agreementOf[Wide, int]()
	old := leader.own
	old.UndoesPanics = false
	for i, step := range []struct {
		others             [][]byte
		undoes, needsState bool
	}{
		{others: [][]byte{wider.Types()}}, // a replica without a link may be of 0.8
		{others: [][]byte{old.bytes()}, needsState: true},
		{undoes: true},
		{others: [][]byte{wider.Types()}, undoes: true, needsState: true},
		{others: [][]byte{old.bytes()}, needsState: true},
	} {
		next, needsState := leader.NextTypes(step.others)
		leader.TakeTypes(next)
		if leader.inEffect.UndoesPanics != step.undoes || needsState != step.needsState {
			t.Errorf("step %d: the types are %s, and needsState is %v", i, next, needsState)
		}
	}
}
