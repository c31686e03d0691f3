package recipe

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The roles that a probe reports.
const (
	Stopped = "stopped"
	Standby = "standby"
	Primary = "active"
)

// Why a running server does not have the latest settings.
const (
	ReloadPending = "pending"
	ReloadRefused = "refused"
)

// A Fork is where a copy has left an earlier history.
type Fork struct {
	History  string
	Position uint64
}

// A Report is the answer of a probe.
type Report struct {
	Role      string
	Empty     bool           // there is no database at all
	Database  string         // which database the copy is of; empty: not known
	History   string         // on which Position lies; empty: not known
	Forks     []Fork         // latest first
	Position  *uint64        // nil: not known
	Replayed  *uint64        // of a standby: a promotion first has to apply the log from here to Position
	Lag       *time.Duration // nil: it does not replicate
	Sync      string         // of a synchronous primary: the standby that has every acknowledged write, or "-"
	Synced    *uint64        // what the disks of the primary and of that standby both have
	Restarted bool           // a standby has not caught up with a primary since its start
	Reload    string         // why the server does not have the settings that the probe was told; empty: it has
	Unfit     string         // why it may not be promoted; empty: it may
	Refuses   string         // why a primary takes no writes; empty: it does
	Holds     string         // why a primary should not be demoted now; empty: it may
	Diverged  string         // the name of a copy with writes that a primary has lacked; empty: there is none
	Notes     []string       // for operators
}

// RefuseUnrecorded keeps the data of a former standby from being promoted, for a cluster that has no record to judge it by: the database
// was removed from the specification and added again, or the cluster was founded anew.
func (r *Report) RefuseUnrecorded(primary string) {
	if r.Role != Primary && r.Unfit == "" && !r.Empty {
		r.Unfit = "it was a standby of " + primary + ", and the cluster has no record of how far that had come"
	}
}

// maxForks is how many earlier histories the cluster uses.
const maxForks = 8

func (r Report) String() string {
	words := []string{"role=" + r.Role}
	add := func(given bool, key string, value any) {
		if given {
			words = append(words, fmt.Sprint(key, "=", value))
		}
	}
	addPosition := func(key string, position *uint64) {
		if position != nil {
			add(true, key, *position)
		}
	}
	var forks []string
	for _, fork := range r.Forks[:min(len(r.Forks), maxForks)] {
		forks = append(forks, fmt.Sprint(fork.History, "@", fork.Position))
	}
	add(r.Empty, "empty", true)
	add(r.Database != "", "database", r.Database)
	add(r.Restarted, "restarted", true)
	add(r.Reload != "", "reload", r.Reload)
	add(r.History != "", "history", r.History)
	add(len(forks) > 0, "forks", strings.Join(forks, ","))
	add(r.Diverged != "", "diverged", r.Diverged)
	addPosition("replayed", r.Replayed)
	addPosition("position", r.Position)
	add(r.Lag != nil, "lag", r.Lag)
	add(r.Sync != "", "sync", r.Sync)
	addPosition("synced", r.Synced)
	add(r.Refuses != "", "writable", false)
	add(r.Holds != "", "demotable", false)
	add(true, "promotable", r.Unfit == "")
	reasons := slices.Concat([]string{r.Unfit, r.Refuses, r.Holds}, r.Notes)
	reasons = slices.DeleteFunc(reasons, func(reason string) bool { return reason == "" })
	add(len(reasons) > 0, "reason", strings.Join(strings.Fields(strings.Join(reasons, "; ")), " "))
	return strings.Join(words, " ")
}
