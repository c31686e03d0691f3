package promotion

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// A Code is the kind of a Verdict.
type Code uint8

// The verdicts on a copy.
const (
	Eligible     Code = iota
	NotProbed         // no probe has told its state
	Stray             // it is active without an order
	Empty             // it has no database, and the unit has had one, or another candidate has one
	OtherData         // it is another database
	Refuses           // its probe says that it must not be promoted
	NoPosition        // it does not tell its position
	NotFollowing      // it has not followed the member that was activated last
	Diverged          // it is on a history that does not lead to the unit's
	Ahead             // it has writes that the active has lost
	Behind            // it lacks writes that a successor must have
	NotInSync         // the active may have acknowledged writes without it
	Lags              // its lag exceeds max_lag
	NoLag             // it tells neither a position nor a lag, and max_lag needs one
	Restarted         // it was synchronous before its latest start, and the last active's copy may have more
	Uncompared        // the record is missing or may be old, and another copy has yet to tell its history
	Superseded        // another copy has writes that it lacks, of which the record does not know
	Unrecorded        // it is on a history of which the record does not know, and which the active lacks
	Lapsed            // it may have missed any number of writes during a maintenance
)

// A Verdict says whether a copy may be promoted, or follow.
type Verdict struct {
	Code Code
	// Has is the copy's position in the history of Needs. Needs is what it lacks if it is Behind or Diverged, and where the active has left
	// that history if it is Ahead.
	Has   uint64
	Needs app.Point
	// Rival is the member of the other copy, if it is Uncompared or Superseded.
	Rival string
}

// A Record is what the cluster knows about the data of one application in one unit.
type Record struct {
	Holder    string   // the member that was activated last; empty: none ever was
	Followers []string // see record.Service
	Mark      record.Mark
	// Replicated says that each member has a copy of its own. Otherwise they share their storage, or have no data.
	Replicated bool
	// Doubted says that the record of replicated data is missing, or is from a backup.
	Doubted bool
	// Copies are those of all candidates if the record is Doubted, in contact or not. Otherwise they are those of the Followers.
	Copies []Copy
	// Unstarted is the probe of the Holder, if its activation has ended before it ran.
	Unstarted *record.Probe
	// Own is the latest probe of the Holder's copy.
	Own *record.Probe
	// Withheld says that a candidate has data which its probe does not let be promoted.
	Withheld bool
	// Synchronous are the probes of the members of Mark.Sync.
	Synchronous []*record.Probe
	MaxLag      time.Duration
	NeedsLag    bool // the specification sets max_lag, and the application replicates
}

// A Copy is the data of one member.
type Copy struct {
	Member string
	Probe  *record.Probe
	Lag    time.Duration // counts if Probe.HasLag
	// Serves says that the cluster lets its service be active: it runs, or is to be adopted after a maintenance.
	Serves bool
	// Wakes says that it can be started as a standby to tell its position.
	Wakes bool
}

// An Occasion is why a copy is to be promoted.
type Occasion uint8

// The occasions.
const (
	Switchover Occasion = iota // the active is well, and hands all its writes over first
	Failover                   // the active has ended, or is lost
)

// Judge says whether a copy may become active.
func Judge(r Record, c Copy, occasion Occasion) Verdict {
	p, m := c.Probe, r.Mark
	active := p.Role == app.FoundActive
	switch identity := identify(m, p); {
	case p.Role == "":
		return Verdict{Code: NotProbed}
	case identity != Eligible:
		return Verdict{Code: identity}
	case active && c.Serves && p.History == "": // its positions may have begun anew with its promotion
		return Verdict{}
	case active && c.Serves:
		return reaches(m, p, floor(m))
	case active && !p.Stale:
		return Verdict{Code: Stray}
	case p.Unpromotable:
		return Verdict{Code: Refuses}
	case p.Empty && r.Withheld: // a new database would hide that data, or replace it
		return Verdict{Code: Empty}
	}
	if r.Compares() {
		if v := judgeAmongCopies(r, c); v.Code != Eligible {
			return v
		}
	}
	return judgeByRecord(r, c, occasion)
}

// judgeByRecord compares a copy of the unit's database with what the last active is known to have had.
func judgeByRecord(r Record, c Copy, occasion Occasion) Verdict {
	p, m := c.Probe, r.Mark
	if rival, found := supersedingFollower(r, p); found && c.Member == r.Holder {
		return Verdict{Code: Superseded, Rival: rival}
	}
	switch {
	case r.Holder == "", r.Doubted && outlivesRecord(m, p):
		return Verdict{}
	case c.Member == r.Holder && p.Role == app.FoundStopped && !p.HasPosition && !c.Wakes:
		return Verdict{} // only its start can tell, and no other copy has had more
	case m.HasPosition && !p.HasPosition:
		return Verdict{Code: NoPosition}
	case occasion == Failover && m.HasSync:
		return judgeSynchronous(r, c)
	}
	return judgeFollower(r, c, occasion)
}

// identify compares a copy with the database of a mark.
func identify(m record.Mark, p *record.Probe) Code {
	switch {
	case p.Empty && m.HasData():
		return Empty
	case p.Database != "" && m.Database != "" && p.Database != m.Database:
		return OtherData
	}
	return Eligible
}

func judgeSynchronous(r Record, c Copy) Verdict {
	switch p := c.Probe; {
	case c.Member == r.Holder:
		return judgeSynchronousHolder(r, p)
	case r.LosesNothing(c):
		return judgeSynchronousStandby(r, p)
	}
	if v := r.descends(c); v.Code != Eligible {
		return v
	}
	return Verdict{Code: NotInSync}
}

// judgeSynchronousStandby finds out whether a standby that had every acknowledged write still has them. The mark is older than the last
// writes, so after a restart only the Holder's copy can show that.
func judgeSynchronousStandby(r Record, p *record.Probe) Verdict {
	if v := reaches(r.Mark, p, r.Mark.Synced); v.Code != Eligible || !p.Restarted {
		return v
	}
	ownIsGone := identify(r.Mark, r.Own) != Eligible
	if Final(r.Own) && (ownIsGone || Includes(p, Applied(r.Own))) {
		return Verdict{}
	}
	return Verdict{Code: Restarted}
}

// judgeSynchronousHolder finds out whether the member that was active still has what it had.
func judgeSynchronousHolder(r Record, p *record.Probe) Verdict {
	m := r.Mark
	needs := []app.Point{floor(m), m.Synced}
	for _, other := range r.Synchronous {
		witness := !other.Unpromotable && other.Role != app.FoundActive && identify(m, other) == Eligible
		if witness && other.History == m.Peak.History {
			needs = append(needs, app.Point{History: other.History, Position: Applied(other).Position})
		}
	}
	for _, point := range needs {
		if v := reaches(m, p, point); v.Code != Eligible {
			return v
		}
	}
	return Verdict{}
}

func judgeFollower(r Record, c Copy, occasion Occasion) Verdict {
	p, m := c.Probe, r.Mark
	if v := r.descends(c); v.Code != Eligible {
		return v
	}
	if v := reaches(m, p, floor(m)); v.Code != Eligible {
		return v
	}
	switch {
	case c.Member != r.Holder && occasion == Failover && r.hasLapsed(c):
		return Verdict{Code: Lapsed}
	case c.Member == r.Holder, occasion == Failover && m.HasPosition:
		return Verdict{}
	case p.HasLag && c.Lag > r.MaxLag:
		return Verdict{Code: Lags}
	case r.NeedsLag && !p.HasLag && !m.HasPosition:
		return Verdict{Code: NoLag}
	}
	return Verdict{}
}

// hasLapsed says whether a copy is among Mark.Lapsed, and the Holder's copy does not show that it has caught up.
func (r Record) hasLapsed(c Copy) bool {
	if !slices.Contains(r.Mark.Lapsed, c.Member) {
		return false
	}
	m, own := r.Mark, r.Own
	ownIsWhole := !own.Stale && identify(m, own) == Eligible && reaches(m, own, floor(m)).Code == Eligible
	return !ownIsWhole || !Includes(c.Probe, Applied(own))
}

// Shares says whether a member's copy has been on the history of the latest activation.
func (r Record) Shares(member string) bool {
	return !r.Replicated || r.Holder == "" || r.Holder == member || slices.Contains(r.Followers, member)
}

func (r Record) descends(c Copy) Verdict {
	if v := exceeds(r.Mark, c.Probe); v.Code != Eligible {
		return v
	}
	if !r.Shares(c.Member) {
		return Verdict{Code: NotFollowing}
	}
	return Verdict{}
}

// LosesNothing says whether a copy that is eligible has every write that the Holder has acknowledged.
func (r Record) LosesNothing(c Copy) bool {
	if slices.Contains(r.Mark.Sync, c.Member) {
		return true
	}
	former := r.Unstarted
	if former == nil || !Final(former) || !r.Shares(c.Member) {
		return false
	}
	return Includes(c.Probe, former) && reaches(r.Mark, former, floor(r.Mark)).Code == Eligible
}

func floor(m record.Mark) app.Point { return app.Point{History: m.History, Position: m.Position} }

// reaches compares a copy with a point that the last active has had. That active's own history begins with all earlier points.
func reaches(m record.Mark, p *record.Probe, needs app.Point) Verdict {
	if !m.HasPosition {
		return Verdict{}
	}
	if latest := m.Peak.History; p.History != "" && latest != "" && latest != needs.History {
		if _, shares := Reach(p, latest); shares {
			return Verdict{}
		}
	}
	position, known := Reach(p, needs.History)
	switch {
	case !known:
		return Verdict{Code: Diverged, Needs: needs}
	case position < needs.Position:
		return Verdict{Code: Behind, Has: position, Needs: needs}
	}
	return Verdict{}
}

// exceeds finds writes that a synchronous active had made and has lost.
func exceeds(m record.Mark, p *record.Probe) Verdict {
	if p.History == "" {
		return Verdict{}
	}
	for _, end := range m.Ends {
		if position, _ := Reach(Applied(p), end.History); position > end.Position {
			return Verdict{Code: Ahead, Has: position, Needs: end}
		}
	}
	return Verdict{}
}

// MayFollow says whether a standby may give its data up for the active's. A nil probe has not answered yet.
func MayFollow(m record.Mark, p *record.Probe) Verdict {
	if m.Database == "" && len(m.Ends) == 0 {
		return Verdict{}
	}
	if p == nil || p.Stale || p.Role == "" {
		return Verdict{Code: NotProbed}
	}
	if identify(m, p) == OtherData {
		return Verdict{Code: OtherData}
	}
	if _, ended := forkOf(m.Ends, p.History); ended && !p.HasPosition && !p.Unpromotable {
		return Verdict{Code: NoPosition}
	}
	return exceeds(m, p)
}

// Continues says whether a running active still has the data with which it was activated, and what it has written since.
func Continues(m record.Mark, peak record.Peak, p *record.Probe) Verdict {
	if identity := identify(m, p); identity != Eligible {
		return Verdict{Code: identity}
	}
	if p.HasPosition && p.History != "" && p.History == peak.History && p.Position < peak.Position {
		return Verdict{Code: Behind, Has: p.Position, Needs: app.Point{History: peak.History, Position: peak.Position}}
	}
	return Verdict{}
}

// MayYetTell says whether a refused copy may become eligible by running as a standby of nobody: it has to start, or to read its log.
func MayYetTell(v Verdict, p *record.Probe) bool {
	recovers := v.Code == Refuses && p.Role == app.FoundStandby && !p.HasPosition
	return v.Code == NotProbed || v.Code == NoPosition || recovers
}
