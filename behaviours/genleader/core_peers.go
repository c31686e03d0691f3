package genleader

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// peers is what this member knows of the processes that it meets, whether they belong to its group or not.
type peers struct {
	links     map[string]uint64        // incarnation at the other end of each link that is up
	linkedAt  map[string]time.Time     // since when each of these links is up
	presented map[string]presence      // what the latest process of each name said of itself
	refused   map[Member]bool          // incarnations whose process is known to be gone
	ended     map[Member]bool          // of these, who is known to run nothing any more
	left      map[Member]bool          // incarnations that said goodbye
	joining   map[string]*joiner       // who has no state and looks for the group
	strangers map[string]stranger      // who is of another group
	stateful  map[string]uint64        // incarnations that have said that they have state
	unheard   map[string]time.Duration // who does not hear this member, because its clock was so far ahead
	stranded  map[string]LogLoss       // what members that have the log have told this one, which has none
	holdings  holdings
}

// presence is what the process of a name said of itself last.
type presence struct {
	incarnation uint64
	id          uint64
	lost        time.Time // when the link to it was lost; zero: it was not
	gone        bool      // and it was seen to have ended
	durable     bool      // it keeps its state through restarts
	thin        bool      // see Config.Thin
	end         logTail   // where its log ended when it said so last

	confirmsCasts bool // see wire.Hello
}

// is says whether it is the word of that process, with that id.
func (p presence) is(incarnation, id uint64) bool { return p.incarnation == incarnation && p.id == id }

// reaches says whether the link to a name leads to the process that has this id. One that has not said what it is yet
// gets the benefit of the doubt: it drops what is for another id.
func (p *peers) reaches(name string, id uint64) bool {
	incarnation, up := p.links[name]
	if !up || p.isStranger(Member{name, incarnation}) {
		return false
	}
	said := p.presented[name]
	return said.incarnation != incarnation || said.id == id
}

// confirmsCasts reports whether the process at the link to a name has said that it takes a cast as a call.
func (p *peers) confirmsCasts(name string) bool {
	said := p.presented[name]
	return said.incarnation == p.links[name] && said.confirmsCasts
}

// knownEnd is how a member's process ended, or nil.
func (p *peers) knownEnd(who Member) error {
	switch {
	case p.left[who]:
		return ErrLeft
	case p.refused[who]:
		return ErrGone
	default:
		return nil
	}
}

func (p *peers) isStranger(who Member) bool {
	s, known := p.strangers[who.Name]
	return known && s.incarnation == who.Incarnation
}

// A joiner is a process that has no state and looks for its group.
type joiner struct {
	incarnation uint64
	*wire.Hello
	stranded bool // it was told of a loss of the log
}

type stranger struct {
	incarnation uint64
	cluster     string
	protocol    uint32
	isOldCopy   bool
	ahead       time.Duration // of this member's clock
}

// logTail is the last entry of a log. The log of the voter for which it is highest is furthest.
type logTail struct{ term, index uint64 }

func (e logTail) compare(o logTail) int {
	return cmp.Or(cmp.Compare(e.term, o.term), cmp.Compare(e.index, o.index))
}
