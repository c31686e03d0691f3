package rollout

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The first process of a rollout takes a canary of every group, and the last one finds all units placed. Groups that do not rebalance by
// themselves would stay so. Hence each later process of a rollout takes its share from the earlier ones, once, when it has passed its trial.

// longestStep is how long a rollout may take from its last but one process to the last.
const longestStep = time.Hour

// Progress is how far the latest rollout of a type of member has come. The last process needs it, since that sees no other revision.
type Progress struct {
	Revision string
	Passed   int       // how many processes of the revision had passed their trial
	At       time.Time // when one of them last saw another revision
}

// Advance returns the progress with this process. It returns false if the process is no step of a rollout, as after a mere restart.
func (t Trial) Advance(was Progress) (Progress, bool) {
	t = t.indexed()
	is := Progress{Revision: t.Spec.Members[t.Self].Labels[RevisionLabel], Passed: 1, At: t.Now}
	for name := range t.up {
		if t.isPassedTwin(name) {
			is.Passed++
		}
	}
	if t.isRollout() {
		return is, true
	}
	is.At = was.At
	return is, is.Revision == was.Revision && is.Passed > was.Passed && t.Now.Sub(was.At).Abs() < longestStep
}

func (t Trial) isPassedTwin(name string) bool {
	isPeer := name != t.Self && t.Spec.Members[name].Type == t.Spec.Members[t.Self].Type
	return isPeer && t.shares(name) && hasPassed(t.up[name])
}

// NextShare returns a unit to take from the fullest process of this revision, if that has at least two more than this one. It leaves out
// the units of Immovable.
func (t Trial) NextShare() (next model.Unit, found bool) {
	t = t.indexed()
	held, movable := map[string]int{}, []*record.Order(nil)
	for _, u := range t.Units.All {
		o := t.Records.Orders[u.Name].Order
		if o == nil || o.Active == nil || !t.isShared(u) {
			continue
		}
		held[o.Active.Member.Name]++
		isAtRest := !o.Quiesce && o.Chosen == "" && !t.Immovable[u.Name] && t.ranFor(u, o.Active) != 0
		if isAtRest && t.isPassedTwin(o.Active.Member.Name) && t.canTake(u, o.Active) {
			movable = append(movable, o)
		}
	}
	most := held[t.Self] + 1
	for _, o := range movable {
		if count := held[o.Active.Member.Name]; count > most {
			next, most, found = o.Unit, count, true
		}
	}
	return next, found
}

// isShared reports whether a unit is Go code that neither a rebalance of its own nor a rule of the user places.
func (t Trial) isShared(u spec.Unit) bool {
	hasCommand := slices.ContainsFunc(u.Run, func(name string) bool { return t.Spec.Applications[name].Guarded() })
	isPlaced := u.RebalanceAfter > 0 || u.Manual || u.Placement != "" || u.Spread != ""
	return !hasCommand && u.Services == nil && !isPlaced
}

// indexed returns the trial with its members in contact by name, and its reports by unit.
func (t Trial) indexed() Trial {
	t.up, t.reports = map[string]store.MemberRecord{}, map[model.Unit][]*record.Report{}
	for _, m := range t.Records.Membership.Members {
		if m.State == model.Up {
			t.up[m.Member.Name] = t.Records.Members[m.Member]
		}
	}
	for _, r := range t.Records.Reports {
		t.reports[r.Instance.Unit] = append(t.reports[r.Instance.Unit], r)
	}
	return t
}
