package agent

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// Lapsed tells the agent that its member has a lease again, after the former one had run out.
type Lapsed store.Lapse

func (Lapsed) event() {}

// FormersEnded tells the agent the value of store.MemberRecord.Ended.
type FormersEnded []uint64

func (FormersEnded) event() {}

// describe says of this member by which specification it runs.
func (a *agent) describe() {
	a.news = false
	record := store.MemberRecord{Member: a.self, Digest: a.spec.Digest, Version: a.spec.Number, Odd: a.odd, Program: a.program, FormerEnd: a.formerEnd, Lapse: a.lapse}
	record.Ended = a.formersEnded
	if a.file != nil {
		record.File, record.JoinedAt = *a.file, cmp.Or(a.joinedAt, a.spec.Number)
	}
	if a.fileIn != nil {
		record.File = a.fileIn(a.spec)
	}
	if a.program != nil {
		record.Program = new(*a.program)
		record.Program.Features = feature.Known()
	}
	a.outbox.put(a.own, store.SelfRecord(record))
}

// maxOdd is of how many changes a member tells that no controller should make.
const maxOdd = 20

// confess tells once of each change that no controller should make, with the first instance that made it.
func (a *agent) confess(ev undeclared) {
	edge := ev.edge.String()
	known := slices.ContainsFunc(a.odd, func(odd string) bool { return strings.HasPrefix(odd, edge+" (") })
	if known || len(a.odd) == maxOdd {
		return
	}
	a.odd = append(a.odd, edge+" ("+ev.instance.String()+")")
	a.news = a.spec != nil
}
