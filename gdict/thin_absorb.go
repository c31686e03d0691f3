package gdict

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/gdict/internal/coverage"
	"github.com/gendac/gendac/gdict/internal/wire"
)

var _ genleader.Divisible = (*behaviour)(nil)

// Wants implements genleader.Divisible.
func (b *behaviour) Wants() []byte {
	d := b.dict
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.thin == nil {
		return nil
	}
	d.dropReleased()
	f, wants := d.thin, &wire.Wants{Rev: d.log.state.rev}
	if f.staged != nil {
		wants.Rev = f.staged.rev
	}
	for _, p := range f.set.Parts {
		wants.Parts = append(wants.Parts, &wire.Followed{
			Id: p.ID, Prefix: []byte(p.Prefix), Containing: p.Containing, Next: []byte(p.Next), Loaded: p.Loaded, WithoutData: p.WithoutData != nil,
		})
	}
	for _, key := range f.set.Held {
		wants.Held = append(wants.Held, []byte(key))
	}
	for _, prefix := range slices.Sorted(d.watches.prefixes()) {
		wants.Watched = append(wants.Watched, []byte(prefix))
	}
	return marshal(wants)
}

// Absorb implements genleader.Divisible.
func (b *behaviour) Absorb(e *genleader.Election, data []byte) (current bool, err error) {
	if b.dict.thin == nil {
		return false, errors.New("gdict: the dictionary of a thin member needs the option Thin")
	}
	excerpt := &wire.Excerpt{}
	if err := proto.Unmarshal(data, excerpt); err != nil {
		return false, err
	}
	b.dict.reaper.meet(e.Self())
	return b.dict.absorb(excerpt, e.LeaseTerm()), nil
}

// absorb reports whether readers have the dictionary as of the excerpt.
func (d *Dict) absorb(e *wire.Excerpt, term lease.Term) (current bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f, from := d.thin, d.log.state
	f.remote.hear(e)
	if e.GetRestart() {
		f.set, f.staged = f.set.Restarted(), new(emptyState())
	}
	if f.staged != nil {
		from = *f.staged
	}
	next := newPartialDraft(from, f.set)
	changes := next.takeChanges(e.GetChanges())
	loaded := next.takePages(e.GetPages(), e.GetRev())
	to := next.done(d, int(e.GetCount()))
	to.rev, to.size = e.GetRev(), e.GetSize()
	if e.GetLimits() != nil {
		to.limits = decodeLimits(e.GetLimits())
	}
	f.set = next.set

	switch {
	case f.staged == nil:
		d.log.state = to
		d.show()
		d.catchUp()
		var news []waiting
		for i, c := range changes {
			news = appendStep(news, changes[i:i+1], c.entry.Rev, term)
		}
		d.publish(news)
		d.tellCoverage(loaded)
	case f.set.Loading() == 0:
		diff := newSnapshotDiff(d.log.state, to)
		d.log.state, f.staged = to, nil
		d.show()
		d.jump(diff)
	default:
		f.staged = &to
		return false
	}
	for id, p := range f.pins {
		if part, _ := f.set.Part(id); part.Loaded && !isClosed(p.loaded) {
			close(p.loaded)
		}
	}
	return true
}

// tellCoverage shows the entries that have come or gone with a part. They are no changes of the dictionary: no history has them, they have no
// lease term, and only a watch with OnlyFollowed can want them. d.mu is held.
func (d *Dict) tellCoverage(changes []change) {
	if len(changes) > 0 {
		d.tell(appendStep(nil, changes, d.log.state.rev, 0))
	}
}

// dropReleased gives up the parts that nobody has pinned. d.mu is held.
func (d *Dict) dropReleased() {
	f := d.thin
	var released []uint64
	for id, pin := range f.pins {
		if pin.users == 0 && f.staged == nil {
			released = append(released, id)
		}
	}
	slices.Sort(released)
	for _, id := range released {
		part, _ := f.set.Part(id)
		f.set = f.set.Without(id)
		delete(f.pins, id)
		was, next := d.log.state, newPartialDraft(d.log.state, f.set)
		var dropped []change
		if _, isKept := f.set.Covering(part.Prefix); !isKept {
			for entry := range was.tree.scan(part.Prefix) {
				if !f.set.Has(entry.Key) {
					dropped = next.take(dropped, &wire.Entry{Key: []byte(entry.Key), Rev: was.rev}, true)
				}
			}
		}
		d.log.state = next.done(d, was.partial.count)
		d.show()
		d.tellCoverage(dropped)
	}
}

// A partialDraft is the next state of a thin dictionary in the making.
type partialDraft struct {
	draft
	set coverage.Set
}

func newPartialDraft(from state, set coverage.Set) *partialDraft {
	return &partialDraft{draft: draft{state: from, edit: from.tree.edit()}, set: set}
}

// takeChanges leaves out the changes of parts that were dropped after the pull.
func (p *partialDraft) takeChanges(all []*wire.Change) (taken []change) {
	for _, c := range all {
		if e := c.GetEntry(); p.set.Selects(string(e.GetKey()), e.GetValue()) {
			taken = p.take(taken, e, c.GetErased())
		}
	}
	return taken
}

func (p *partialDraft) takePages(pages []*wire.Page, rev uint64) (taken []change) {
	for _, page := range pages {
		part, isFollowed := p.set.Part(page.GetPart())
		if !isFollowed {
			continue
		}
		for _, e := range page.GetEntries() {
			if _, has := p.edit.find(e.GetKey()); !has && p.set.Lists(part, string(e.GetKey()), e.GetValue()) {
				taken = p.take(taken, e, false)
			}
		}
		p.set = p.set.Advanced(page.GetPart(), string(page.GetNext()), rev)
	}
	return taken
}

// take stores or erases an entry, and adds the change to a list.
func (p *partialDraft) take(taken []change, m *wire.Entry, erased bool) []change {
	entry, ownerID := entryIn(m), ""
	if owner := ownerIn(m.GetOwner()); owner != nil && !erased {
		ownerID = owner.id()
	}
	p.bind(entry.Key, p.ownerIDOf(m.GetKey()), ownerID)
	if erased {
		p.edit.remove(entry.Key)
		return append(taken, change{entry: entry, erased: true})
	}
	p.set = p.set.After(entry.Key, entry.Value)
	return append(taken, change{entry: entry, fresh: p.edit.put(&entry) == nil})
}

func (p *partialDraft) done(d *Dict, count int) state {
	p.tree, p.partial = p.edit.done(), &partial{Set: p.set, count: count, dict: d}
	return p.state
}

func entryIn(m *wire.Entry) Entry {
	return Entry{Key: string(m.GetKey()), Value: m.GetValue(), Rev: m.GetRev()}
}
