package appctrl

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
)

// recorded is a controller whose steps are noted.
type recorded struct {
	state   state
	journal journal
	at      time.Time
	held    lease.Term
}

func newRecorded() *recorded { return &recorded{state: recordedStart(), at: time.Now(), held: 1} }

func recordedStart() state {
	return newState("pair/switch", &Limits{StartTimeout: time.Second, MaxRestarts: 2, Within: time.Minute}, "")
}

func (r *recorded) step(ev event) {
	in := input{At: r.at, Held: r.held, Event: ev}
	next, fx := step(r.state, in)
	r.journal.add(recordedStart, r.state, in, next, fx)
	r.state = next
}

// written are the entries as somebody reads them who has them as lines of JSON.
func (r *recorded) written(t interface{ Fatal(...any) }) (entries []Entry) {
	var lines strings.Builder
	out := json.NewEncoder(&lines)
	for _, e := range r.journal.copy(recordedStart).entries() {
		if err := out.Encode(e); err != nil {
			t.Fatal(err)
		}
	}
	for line := range strings.Lines(lines.String()) {
		var e Entry
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		entries = append(entries, e)
	}
	return entries
}

// TestAJournalLeadsToTheSameDecisions: after any events, at any times, under any leases.
func TestAJournalLeadsToTheSameDecisions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newRecorded()
		n := rapid.IntRange(1, 3*journalSize).Draw(t, "events")
		for range n {
			r.at = r.at.Add(time.Duration(rapid.IntRange(0, 100_000).Draw(t, "ms")) * time.Millisecond)
			r.held = lease.Term(rapid.IntRange(0, 2).Draw(t, "held"))
			evs := append(alphabet(r.state), stopped{Gen: r.state.Gen, Handover: make([]byte, app.MaxHandover+1)})
			r.step(rapid.SampledFrom(evs).Draw(t, "event"))
		}
		entries := r.written(t)
		if len(entries) != min(n, journalSize) {
			t.Fatalf("%d entries of %d steps", len(entries), n)
		}
		if last := entries[len(entries)-1]; last.To != r.state.Phase || last.Epoch != r.state.Epoch {
			t.Fatalf("the last entry is %v, and the controller is %v in epoch %d", last, r.state.Phase, r.state.Epoch)
		}
		if err := Replay(entries); err != nil {
			t.Fatal(err)
		}
	})
}

// TestAReplayNamesWhatDiffers: an entry was changed, or is not there.
func TestAReplayNamesWhatDiffers(t *testing.T) {
	r := newRecorded()
	r.step(Goal{Want: Active, Epoch: 1, Term: 1})
	r.step(started{Gen: 1})
	r.step(broke{Gen: 1, Reason: "no disk"})
	entries := r.written(t)
	entries[2].To = Failed
	for name, c := range map[string]struct {
		entries []Entry
		want    string
	}{
		"changed":          {entries, "entry 3, " + entries[2].String() + ": now it leads from running to stopping, epoch 1, and does [leave and call Stop #2 arm stop #2 0s report stopping"},
		"without a first":  {entries[1:], "entry 1, " + entries[1].String() + ": the first one of pair/switch is missing"},
		"in another order": {[]Entry{entries[0], entries[2]}, "entry 2, "},
	} {
		if err := Replay(c.entries); !errors.Is(err, ErrReplay) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}

// TestEveryEventCanBeReplayed: somebody who adds one has to name it in kinds.
func TestEveryEventCanBeReplayed(t *testing.T) {
	for _, ev := range alphabet(newRecorded().state) {
		if name := reflect.TypeOf(ev).Name(); kinds[name] == nil {
			t.Errorf("Replay does not know %s", name)
		}
	}
}

func TestAHandoverIsNotKept(t *testing.T) {
	r := newRecorded()
	r.step(Goal{Want: Active, Epoch: 1, Term: 1, Handover: []byte("secret")})
	r.step(started{Gen: 1})
	r.step(Goal{Want: Quiesce, Epoch: 1})
	r.step(stopped{Gen: 2, Handover: []byte("secret")})
	if !slices.Equal(r.state.Handover, []byte("secret")) {
		t.Error("the controller has no handover")
	}
	for _, n := range r.journal.notes {
		if text := string(encode(n.event)); strings.Contains(text, "c2VjcmV0") {
			t.Errorf("the journal has it: %s", text)
		}
	}
}

func TestAJournalHoldsACrashLoop(t *testing.T) {
	r := newRecorded()
	r.state = newState("pair/switch", &Limits{StartTimeout: time.Second, MaxRestarts: 3, Within: time.Minute}, "")
	r.step(Goal{Want: Active, Epoch: 1, Term: 1})
	for range 4 {
		r.step(started{Gen: r.state.Gen})
		r.step(broke{Gen: r.state.Gen, Reason: "no disk"})
		r.step(stopped{Gen: r.state.Gen})
	}
	if _, kept := r.journal.notes[0].event.(Goal); !kept || r.state.Phase != Failed {
		t.Errorf("the controller is %v, and its journal begins with %v", r.state.Phase, r.journal.notes[0].event)
	}
}
