package protocol

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/reasons"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// kept is for how many rounds of resending an ended link is remembered, so that a repeated report of its end is not taken
// for the end of another link.
const kept = 20

// A bond is where one side of a link across members is.
type bond int

const (
	bound   bond = iota
	leaving      // taken back or ended here, which the other side has not seen yet
	over         // ended there
)

// A Link is the other member's end of a link. It holds the frame that the two members still have to exchange.
type Link struct {
	port  *Port
	key   remoteRef   // the reference is of the side that made the link
	made  *wire.Link  // set if that is ours
	bond  bond        // this and the rest belongs to the port's lock
	say   *wire.Frame // until it is seen
	round int         // the rounds for which a link that is over has been remembered
}

// NewLink returns a link from an actor here to one of another member, which hears of it at Begin.
func (t *Port) NewLink(from, target *actor.PID) *Link {
	ref := t.local.NewRef()
	f := &Link{port: t, key: remoteRef{target.GetAddress(), ref}}
	f.made = &wire.Link{Ref: wireRef(ref), From: from.GetId(), To: target.GetId()}
	f.say = &wire.Frame{What: &wire.Frame_Link{Link: f.made}}
	return f
}

// Begin tells the other member of the link, until that has seen it.
func (f *Link) Begin() {
	t := f.port
	t.mu.Lock()
	t.links[f.key] = f
	t.again()
	err := t.send(f.key.address, f.say)
	if err != nil {
		delete(t.links, f.key)
	}
	t.mu.Unlock()
	if err != nil {
		t.local.Exit(f, reasons.ErrNodeDown)
	}
}

// linked enters a link that another member's actor has made, unless this is only its repetition.
func (t *Port) linked(address string, l *wire.Link) {
	key := remoteRef{address, refOf(l.GetRef())}
	t.mu.Lock()
	t.saySeen(address, key.ref, false)
	_, known := t.links[key]
	if known || key.ref.Incarnation == t.incarnation {
		t.mu.Unlock()
		return
	}
	f := &Link{port: t, key: key}
	t.links[key] = f
	t.mu.Unlock()
	f.enter(l)
}

func (f *Link) enter(l *wire.Link) bool {
	return f.port.local.Link(f, actor.NewPID(f.key.address, l.GetFrom()), l.GetTo())
}

// exited takes a report that the remote end of a link has ended. The other member repeats it until we confirm it.
func (t *Port) exited(address string, e *wire.Exited) {
	key := remoteRef{address, refOf(e.GetRef())}
	t.mu.Lock()
	t.saySeen(address, key.ref, true)
	f, known := t.links[key]
	if !known {
		if e.GetLink() == nil || key.ref.Incarnation == t.incarnation {
			t.mu.Unlock()
			return // a former incarnation's, or long over
		}
		f = &Link{port: t, key: key} // word of the link was lost
		t.links[key] = f
	}
	wasBound := f.bond == bound
	f.finish()
	t.mu.Unlock()
	if !known && !f.enter(e.GetLink()) {
		return
	}
	if wasBound {
		t.local.Exit(f, t.local.ErrorOf(e.GetReason()))
	}
}

// finish remembers a link that has ended there. The port is locked.
func (f *Link) finish() {
	f.bond, f.say, f.round = over, nil, 0
	f.port.again()
}

// unlinked removes a link that the other side has taken back.
func (t *Port) unlinked(address string, u *wire.Unlink) {
	key := remoteRef{address, refOf(u.GetRef())}
	t.mu.Lock()
	t.saySeen(address, key.ref, true)
	f, known := t.links[key]
	delete(t.links, key)
	t.mu.Unlock()
	if known {
		t.local.Unlink(f)
	}
}

// Finish is for a link whose other end is known to have ended, although no frame has said so.
func (f *Link) Finish() {
	f.port.mu.Lock()
	defer f.port.mu.Unlock()
	f.finish()
}

// Local returns what the Port of the link was given.
func (f *Link) Local() Local { return f.port.local }

// Leave tells the other side that our end has ended.
func (f *Link) Leave(reason error) {
	f.part(&wire.Frame{What: &wire.Frame_Exited{Exited: &wire.Exited{
		Ref: wireRef(f.key.ref), Reason: f.port.local.FailureOf(reason), Link: f.made,
	}}})
}

// Unlink tells the other side that our end has taken the link back.
func (f *Link) Unlink() {
	f.part(&wire.Frame{What: &wire.Frame_Unlink{Unlink: &wire.Unlink{Ref: wireRef(f.key.ref)}}})
}

func (f *Link) part(word *wire.Frame) {
	t := f.port
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.links[f.key] != f || f.bond != bound {
		return // it has ended there, or its member is down
	}
	f.bond, f.say = leaving, word
	t.again()
	t.say(f.key.address, word)
}

// seenLink takes the confirmation of a frame about a link. It returns false if the confirmation is of something else.
func (t *Port) seenLink(key remoteRef, ended bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	f, ok := t.links[key]
	switch {
	case !ok:
		return false
	case ended && f.bond == leaving:
		delete(t.links, key)
	case !ended && f.bond == bound:
		f.say = nil
	}
	return true
}

// sayLinks repeats frames that are not confirmed, and forgets links that ended long ago. The port is locked.
func (t *Port) sayLinks() {
	for key, f := range t.links {
		switch {
		case f.bond == over:
			if f.round++; f.round > kept {
				delete(t.links, key)
				continue
			}
			t.again()
		case f.say != nil:
			t.again()
			t.say(key.address, f.say)
		}
	}
}

// takeLinksTo removes the links to a member's actors. The port is locked.
func (t *Port) takeLinksTo(address string) []*Link {
	var lost []*Link
	for key, f := range t.links {
		if key.address == address {
			delete(t.links, key)
			lost = append(lost, f)
		}
	}
	return lost
}
