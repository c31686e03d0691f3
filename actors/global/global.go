// Package global gives actors names that hold on all members of a cluster, as OTP's global does.
//
//	names.Register(ctx, "ledger", pid)           // on the member that has the actor
//	pid, known := names.WhereIs("ledger")        // on any member; so does process.WhereIs
//
// At most one actor has a name: a majority decides who. The name is free again when the actor or its process has ended, or when its member has
// been silent for so long that its lease is over for certain. An actor that lives and has lost a name so gets a *Lost. Nobody is ended for a
// name. A name says where an actor is, not that it may act: until it gets its *Lost, an actor that is cut off does not know of the next one.
// What may run only once is an application of the cluster: see package app.
package global

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// MaxName is how many bytes a name has at most.
const MaxName = 200

// ErrBadName says that a name is empty or too long.
var ErrBadName = fmt.Errorf("global: a name has 1 to %d bytes", MaxName)

// Lost tells an actor that it has a name no more: somebody has unregistered it, or the cluster has given it away while this member was cut off.
type Lost struct{ Name string }

// A holder is what the dictionary has for a name.
type holder struct {
	Member  string `json:"member"`
	Process uint64 `json:"process"`
	Actor   string `json:"actor"`
}

// Names are the names of a cluster, as one member knows them. They are for any goroutine.
type Names struct {
	system *actor.ActorSystem
	dict   *gdict.Dict
	place  Place
}

// A Place is where a member keeps its names, and how it finds others.
type Place struct {
	Prefix  string // of the keys in the dictionary
	Member  string // this one
	Process uint64 // a number that no other process of this member has
	// Locate returns the address that PIDs of a process have. It is false while the process cannot be reached.
	Locate func(member string, process uint64) (address string, ok bool)
}

// New returns the names that a dictionary keeps. Closed ends what New has begun; it erases no name.
func New(system *actor.ActorSystem, dict *gdict.Dict, place Place) (names *Names, closed func()) {
	n := &Names{system: system, dict: dict, place: place}
	watch, done := dict.Watch(place.Prefix), make(chan struct{})
	go func() {
		defer close(done)
		n.tell(watch.Events())
	}()
	return n, func() {
		watch.Close()
		<-done
	}
}

// Register gives an actor of this member a name in the whole cluster. If it has the name already, nothing happens. It asks a majority twice.
// If this member has no lease, Register waits for one, at most for process.DefaultTimeout, and then fails with gdict.ErrOwnerGone.
// If the actor that has the name has ended or does not answer, Register waits as long for the name to become free. So the Start of
// an application can register the name that its predecessor had.
//
// Errors: process.ErrNameTaken, with who has it; process.ErrNoProc, the actor is not of this member or has ended; ErrBadName;
// genleader.ErrUncertain, the actor may have got the name: call again to find out. After any other error it has not.
func (n *Names) Register(ctx context.Context, name string, pid *actor.PID) error {
	if err := n.register(ctx, name, pid); err != nil {
		return fmt.Errorf("global: register %q: %w", name, err)
	}
	return nil
}

func (n *Names) register(ctx context.Context, name string, pid *actor.PID) error {
	if name == "" || len(name) > MaxName {
		return ErrBadName
	}
	if !n.lives(pid) {
		return fmt.Errorf("%w: %v is no actor of this member", process.ErrNoProc, pid)
	}
	mine := holder{n.place.Member, n.place.Process, pid.GetId()}
	if has, known := n.holder(name); known && has != mine {
		n.awaitRelease(ctx, name, has)
	}
	if has, known := n.holder(name); known {
		return mine.against(has)
	}
	owner, err := n.dict.OwnActor(ctx, n.system, pid)
	if err != nil {
		return err
	}
	value, err := json.Marshal(mine)
	if err != nil {
		return err
	}
	err = n.claim(ctx, name, value, owner, pid)
	if err == nil || errors.Is(err, genleader.ErrUncertain) {
		return err
	}
	disowned := n.dict.Disown(ctx, owner) // once this write has returned, this member knows who came first
	if !errors.Is(err, gdict.ErrConflict) {
		return err
	}
	if has, known := n.holder(name); known {
		return mine.against(has)
	}
	return errors.Join(process.ErrNameTaken, disowned)
}

// claim stores the holder of a name. A member that has just started has no lease yet, and the leader refuses it until it has one.
func (n *Names) claim(ctx context.Context, name string, holder []byte, owner gdict.Owner, pid *actor.PID) error {
	waiting, cancel := context.WithTimeout(ctx, waits.Of(n.system).Call)
	defer cancel()
	for pause := time.Millisecond; ; pause *= 2 {
		_, err := n.dict.StoreIfMissing(ctx, n.place.Prefix+name, holder, gdict.OwnedBy(owner.WhileLeased()))
		if !errors.Is(err, gdict.ErrOwnerGone) {
			return err
		}
		if !n.lives(pid) {
			return fmt.Errorf("%w: %v has ended", process.ErrNoProc, pid)
		}
		select {
		case <-time.After(pause):
		case <-waiting.Done():
			return err
		}
	}
}

// against is what another holder of a name means for one that wants it.
func (h holder) against(has holder) error {
	if h == has {
		return nil
	}
	return fmt.Errorf("%w by %s of %s", process.ErrNameTaken, has.Actor, has.Member)
}

// Unregister frees a name, whichever actor of whichever member has it. If nobody has it, nothing happens.
func (n *Names) Unregister(ctx context.Context, name string) error {
	owner, owned := n.dict.OwnerOf(n.place.Prefix + name)
	if !owned {
		return nil
	}
	if err := n.dict.Disown(ctx, owner); err != nil {
		return fmt.Errorf("global: unregister %q: %w", name, err)
	}
	return nil
}

// WhereIs returns the actor that has a name, on whatever member it is. It asks nobody: it says what this member knows. It is false if nobody
// has the name, and while the member that has it cannot be reached.
func (n *Names) WhereIs(name string) (*actor.PID, bool) {
	has, known := n.holder(name)
	if !known {
		return nil, false
	}
	address, ok := n.place.Locate(has.Member, has.Process)
	if !ok {
		return nil, false
	}
	return actor.NewPID(address, has.Actor), true
}

func (n *Names) holder(name string) (has holder, known bool) {
	entry, known := n.dict.Find(n.place.Prefix + name)
	return has, known && json.Unmarshal(entry.Value, &has) == nil
}

// lives says whether an actor of this member has not ended.
func (n *Names) lives(pid *actor.PID) bool {
	if pid == nil || !process.IsLocal(n.system, pid) {
		return false
	}
	_, lives := n.system.ProcessRegistry.GetLocal(pid.GetId())
	return lives
}

// tell has actors of this member know that they have lost their names.
func (n *Names) tell(changes <-chan gdict.Event) {
	ours := map[string]holder{}
	for ev := range changes {
		if ev.Synced {
			continue
		}
		name := strings.TrimPrefix(ev.Key, n.place.Prefix)
		var has holder
		if !ev.Erased && json.Unmarshal(ev.Value, &has) != nil {
			continue
		}
		if former, had := ours[name]; had && former != has {
			if pid := n.system.NewLocalPID(former.Actor); n.lives(pid) {
				n.system.Root.Send(pid, &Lost{Name: name})
			}
			delete(ours, name)
		}
		if has.Member == n.place.Member && has.Process == n.place.Process {
			ours[name] = has
		}
	}
}
