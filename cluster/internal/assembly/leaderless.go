package assembly

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/model"
)

// Members without a leader ask each other for admission again and again. This file has what they learn from that besides the verdict.

// errSucceeded ends a thin member whose cluster is no more. It has nothing to keep, and its next process joins the new one.
var errSucceeded = errors.New("the cluster was restored or founded anew, and this thin member still belongs to the former one")

const afterLoss = "restore a backup, or the data directory of a member that has one (gendac restore); " +
	"to begin empty, first stop all members, thin ones too, and delete the founder's key if you use Consul"

// inform learns from a request, and adds to its answer what helps a process that finds no leader.
func (n *Member) inform(request admission.Request, answer admission.Answer) admission.Answer {
	view := n.group.View()
	switch {
	case answer.Code == admission.Rival:
		answer.Origin = originIn(view)
		answer.Origin.Restored = slices.ContainsFunc(n.records.Wishes(), isRestore)
	case answer.Code == admission.NotLeader && view.Leader.Name == "" && len(view.Voters) > 0:
		if answer.Members != nil { // it is the member that it claims to be
			n.sight(request)
			n.roster.blanks.note(request, view.Voters)
			answer.Moved = n.roster.sightings.moved(view, n.Specification().Admissions)
		}
		answer.Origin, answer.Loss = originIn(view), n.roster.blanks.loss(view)
		answer.Reason += ": its cluster needs a majority of " + strings.Join(answer.Origin.Voters, ", ") + " with their data directories"
	}
	return answer
}

// overhear learns from any answer, whether or not it decides the round.
func (n *Member) overhear(answer admission.Answer) {
	n.hearOfMoves(answer.Moved)
	view := n.group.View()
	isOrphan := n.thin != nil && view.Leader.Name == "" && n.leaseLeft() == 0
	if isOrphan && answer.Code == admission.Rival && answer.Origin.Succeeds(originIn(view)) {
		n.Fail(errSucceeded)
	}
}

func originIn(view genleader.View) admission.Origin {
	o := admission.Origin{Bootstrapped: view.Bootstrapped}
	for _, m := range view.Voters {
		o.Voters = append(o.Voters, m.Name)
	}
	slices.Sort(o.Voters)
	return o
}

// moreTelling returns the answer that better explains a wait, by default the later one.
func moreTelling(earlier, later admission.Answer) admission.Answer {
	knowsLess := (earlier.Loss != "" && later.Loss == "") || (len(earlier.Origin.Voters) > 0 && len(later.Origin.Voters) == 0)
	if knowsLess && earlier.Code == later.Code && (earlier.Members != nil || later.Members == nil) {
		return earlier
	}
	return later
}

// waitingAlarm says why a process is not admitted.
func waitingAlarm(answer admission.Answer, since time.Time) *admin.Alarm {
	alarm := &admin.Alarm{Severity: admin.Warning, Since: since, Text: "waits for admission: " + answer.Reason}
	switch {
	case answer.Loss != "":
		alarm.Severity, alarm.Text, alarm.Remedy = admin.Critical, "waits for admission: "+answer.Loss, afterLoss
	case answer.Code == admission.NotLeader && len(answer.Origin.Voters) > 0:
		alarm.Remedy = "start those members; if their directories are gone, " + afterLoss
	}
	return alarm
}

// blanks are the processes without state that have asked this member under the name of a voter.
type blanks struct {
	mu     sync.Mutex
	byName map[string]model.Member
}

func (b *blanks) note(request admission.Request, voters []genleader.Member) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.byName == nil {
		b.byName = map[string]model.Member{}
	}
	b.byName[request.Member.Name] = request.Member
	if !request.Bootstrapped.IsZero() {
		delete(b.byName, request.Member.Name)
	}
	maps.DeleteFunc(b.byName, func(name string, _ model.Member) bool { return !named(voters, name) })
}

// loss says that no leader can come; nothing if one may, or if the group knows that itself, as it does on a member with a replica.
func (b *blanks) loss(view genleader.View) string {
	if view.Leader.Name != "" || view.Problem == "" || view.LogLoss.Any() {
		return ""
	}
	voters := make([]model.Member, len(view.Voters))
	for i, m := range view.Voters {
		voters[i] = model.Member(m)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	wiped := admission.Wiped(voters, b.byName)
	if len(wiped) == 0 {
		return ""
	}
	return fmt.Sprintf("no leader can come: %d of %d voters were restarted without their state (%s)", len(wiped), len(voters), strings.Join(wiped, ", "))
}

func (b *blanks) alarms(view genleader.View, since time.Time) []admin.Alarm {
	if loss := b.loss(view); loss != "" {
		return []admin.Alarm{{Severity: admin.Critical, Since: since, Text: loss, Remedy: afterLoss}}
	}
	return nil
}
