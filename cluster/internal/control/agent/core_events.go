package agent

import (
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

type event interface{ event() }

type (
	// learned are orders that have changed, each with the lease term under which it was learned, and a later version of the
	// specification; nil: there is none.
	learned struct {
		specification *store.Specification
		orders        []store.Order
	}
	// reported is what an instance's controller said, and when; ended that it is gone, with an error if it crashed.
	reported struct {
		report  record.Report
		config  app.Config // by which the instance runs
		refuses bool       // to go on by the one that it was told
		at      time.Time
		attempt uint64 // at starting, and how many steps of that it has done, if it waits for the others of its unit
		steps   int
		follows uint64       // the epoch of the active that it follows
		waits   appctrl.Wait // for its turn in an ordered unit
		ticket  uint32
	}
	ended struct {
		instance model.Instance
		err      error
	}
	lapsed struct{ term lease.Term }
	// renumbered is who this member is from now on. Nothing has run here yet.
	renumbered struct{ self model.Member }
	// lagged is how far a standby is behind.
	lagged struct {
		instance model.Instance
		lag      time.Duration
	}
	// undeclared is a change that a controller made and should not know.
	undeclared struct {
		instance model.Instance
		edge     appctrl.Edge
	}
	// caughtUp has the version of the specification at the first write. Until then the member may replay earlier ones from its disk.
	caughtUp struct{ version uint64 }
	// written is the outcome of the write under way, record by record; pauseOver ends a pause after one that failed.
	written   struct{ outcomes []store.Outcome }
	pauseOver struct{ key string } // of a record that was refused; empty: the pause was for all
	// stop ends everything in order, and gives each phase of that so much time; giveUp says that it is over for one.
	stop   struct{ patience, drain time.Duration }
	giveUp struct {
		during  phase
		lingers bool // see Config.Lingers
	}
)

func (learned) event()    {}
func (reported) event()   {}
func (ended) event()      {}
func (lapsed) event()     {}
func (renumbered) event() {}
func (lagged) event()     {}
func (undeclared) event() {}
func (caughtUp) event()   {}
func (written) event()    {}
func (pauseOver) event()  {}
func (stop) event()       {}
func (giveUp) event()     {}

type effect interface {
	effect()
	String() string
}

type (
	spawn struct {
		instance model.Instance
		rules    spec.Application
		config   app.Config
		phases   []string   // of its start
		service  bool       // its unit has probes or roles
		order    *app.Order // nil: its unit is not ordered
	}
	// proceed lets an instance go on with its start, in the attempt that has done so many steps.
	proceed struct {
		instance model.Instance
		attempt  uint64
		steps    int
	}
	configure struct {
		instance model.Instance
		config   app.Config
	}
	tell struct {
		instance model.Instance
		goal     appctrl.Goal
	}
	tellLapsed struct {
		instance model.Instance
		term     lease.Term
	}
	shutDown struct{ instance model.Instance }
	// show makes a report readable on this member, before anybody else hears of it. One that is not known takes it back.
	show struct {
		report *record.Report
		term   lease.Term // under which the member is active for the unit, if it is
	}
	write struct {
		records []store.Record
		terms   map[string]lease.Term // by key: see slot.term
	}
	pauseFor struct { // asks for pauseOver
		pause time.Duration
		key   string
	}
	hurry struct { // asks for a giveUp of that phase
		during   phase
		patience time.Duration
	}
	complain struct{ what string } // tells people
	// condemn asks for a Stop, because an application has failed without which the member is not to go on.
	condemn struct {
		instance model.Instance
		err      string
	}
	// quit ends the agent; left are the instances that may still run.
	quit struct{ left []model.Instance }
)

func (spawn) effect()      {}
func (configure) effect()  {}
func (proceed) effect()    {}
func (tell) effect()       {}
func (tellLapsed) effect() {}
func (shutDown) effect()   {}
func (show) effect()       {}
func (write) effect()      {}
func (pauseFor) effect()   {}
func (hurry) effect()      {}
func (complain) effect()   {}
func (condemn) effect()    {}
func (quit) effect()       {}

func (e proceed) String() string {
	return fmt.Sprintf("proceed %s #%d step=%d", e.instance, e.attempt, e.steps)
}
func (e configure) String() string  { return fmt.Sprintf("configure %s: %s", e.instance, e.config) }
func (e tell) String() string       { return fmt.Sprintf("tell %s: %v", e.instance, e.goal) }
func (e tellLapsed) String() string { return fmt.Sprintf("tell %s: lapsed %d", e.instance, e.term) }
func (e shutDown) String() string   { return "shut down " + e.instance.String() }
func (e show) String() string       { return fmt.Sprintf("show %s: %v", e.report.Instance, e.report) }

func (e spawn) String() string {
	if e.config == "" {
		return "spawn " + e.instance.String()
	}
	return fmt.Sprintf("spawn %s: %s", e.instance, e.config)
}

func (e write) String() string {
	text := "write"
	for _, r := range e.records {
		text += "\n  " + r.String()
	}
	return text
}

func (e pauseFor) String() string {
	return strings.TrimSpace(fmt.Sprintf("pause %v %s", e.pause, e.key))
}
func (e hurry) String() string    { return fmt.Sprintf("give up %v in %v", e.during, e.patience) }
func (e condemn) String() string  { return fmt.Sprintf("condemn: %s has failed: %s", e.instance, e.err) }
func (e complain) String() string { return "complain: " + e.what }

func (e quit) String() string {
	if len(e.left) > 0 {
		return "not stopped: " + names(e.left)
	}
	return "everything has stopped"
}

// names lists instances for people.
func names(instances []model.Instance) string {
	const most = 20
	var texts []string
	for n, i := range instances {
		if n == most {
			texts = append(texts, fmt.Sprintf("and %d more", len(instances)-most))
			break
		}
		texts = append(texts, i.String())
	}
	return strings.Join(texts, ", ")
}
