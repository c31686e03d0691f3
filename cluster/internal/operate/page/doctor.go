package page

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

// An examination is repeated after examineAfter, or after examineSpare times as long as it took if that is more.
const (
	examineAfter = 4 * time.Second
	examineSpare = 20
)

// examinations has the doctor's latest examination, which asks every member and plans the loss of each. Visitors with the same access share
// it, because the API gives them the same answers.
type examinations struct {
	mu     sync.Mutex
	latest map[admin.Access]examination
}

type examination struct {
	adminserver.Examination
	of    string // the state of the members and the specification
	until time.Time
}

// findings returns what "gendac doctor" would find. The alarms and the majority are always those of the overview.
func (v *visit) findings(ctx context.Context, o admin.Overview) ([]admin.Alarm, error) {
	state := o.Status.Leader + " " + o.Status.Spec
	for _, m := range o.Status.Members {
		state += fmt.Sprintln(m.Name, m.Incarnation, m.State, m.Voter)
	}
	v.examined.mu.Lock()
	e := v.examined.latest[v.Access]
	v.examined.mu.Unlock()
	if began := time.Now(); e.of != state || began.After(e.until) {
		members, err := v.checkups(ctx, o.Status)
		if err != nil {
			return nil, err
		}
		e = examination{Examination: adminserver.Examine(ctx, v.Client, members, o.Status), of: state}
		e.until = time.Now().Add(max(examineAfter, examineSpare*time.Since(began)))
		if e.Unforeseen == nil { // else the visitor may have left in between
			v.examined.mu.Lock()
			v.examined.latest[v.Access] = e
			v.examined.mu.Unlock()
		}
	}
	return e.Findings(o, time.Now()), nil
}

// checkups asks the members that are up. To wait for the others would hold up the view during a failover.
func (v *visit) checkups(ctx context.Context, s admin.Status) ([]admin.Checkup, error) {
	up, others := []string{s.Member}, []admin.Checkup(nil)
	for _, m := range s.Members {
		if m.State == model.Up.String() {
			up = append(up, m.Name)
		} else if m.Name != s.Member && s.Leader != "" {
			others = append(others, admin.Checkup{Member: m.Name, Err: "its state is " + m.State})
		}
	}
	asked, err := v.Client.Examine(ctx, up...)
	return append(asked, others...), err
}

// withFindings returns the alarms, and the findings that are not among them, the most urgent first. The doctor names the member of an alarm
// before its text, and the overview after it.
func withFindings(alarms, found []admin.Alarm) []admin.Alarm {
	texts := map[string]bool{}
	for _, a := range alarms {
		plain, _, _ := strings.Cut(a.Text, " (on ")
		texts[a.Text], texts[a.Member+": "+plain] = true, true
	}
	all := slices.Concat(slices.DeleteFunc(slices.Clone(found), func(a admin.Alarm) bool { return texts[a.Text] }), alarms)
	rank := func(a admin.Alarm) int {
		return slices.Index([]string{admin.Critical, admin.Warning, admin.Notice}, a.Severity)
	}
	slices.SortStableFunc(all, func(a, b admin.Alarm) int { return rank(a) - rank(b) })
	return all
}
