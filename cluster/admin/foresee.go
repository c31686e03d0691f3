package admin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Ahead is how far Foresee looks into the future. It has to cover the groups' delays, after which a loss has its last effects.
const Ahead = time.Hour

// A Supposition is a set of simultaneous events for Foresee.
type Supposition struct {
	Lost   []string     // members whose machines are lost; LABEL=VALUE stands for all with that label
	Killed []string     // members whose processes are killed
	Wishes []model.Wish // requests that are made
	Spec   *spec.Spec   // a specification that is applied; nil for none
	// Survival asks for Outlook.Survival in place of everything else. It goes only with Spec.
	Survival bool
}

// An Outlook is the forecast for a Supposition. It assumes that all members in contact carry out their orders.
type Outlook struct {
	Steps []model.Step `json:"steps"` // the leader's steps, in order
	// Moved are the units that move or start again. Their outage does not include the time of their own stop and start.
	Moved []model.Moved `json:"moved"`
	// Stopped are the units that stop, and start nowhere else.
	Stopped []model.Unit `json:"stopped,omitempty"`
	// Refused has a sentence for each wish or specification that would be refused, and Waiting for each wish that would stay open.
	Refused []string `json:"refused,omitempty"`
	Waiting []string `json:"waiting,omitempty"`
	// Basis is for model.Wish.Expect. It is empty unless the Supposition is one wish and nothing else.
	Basis string `json:"basis,omitempty"`

	Alarms []model.Alarm `json:"alarms"` // the alarms that remain
	Rest   bool          `json:"rest"`   // nothing more happens within Ahead
	// MoreSteps, MoreMoved and MoreStopped count the entries beyond MostForeseen, which a Client does not receive.
	MoreSteps   int `json:"more_steps,omitempty"`
	MoreMoved   int `json:"more_moved,omitempty"`
	MoreStopped int `json:"more_stopped,omitempty"`
	// Survival has each value of a failure-domain label, and then each member that is up, if it was asked for.
	Survival []Survival `json:"survival,omitempty"`
}

// NoMajority reports whether too few voters would be left to have a leader, and how many. Then nothing moves, and every unit stops.
func (o Outlook) NoMajority() (why string, is bool) {
	if len(o.Alarms) == 0 || o.Alarms[0].Name != model.AlarmNoLeader {
		return "", false
	}
	return o.Alarms[0].Why, true
}

// Stops says in one sentence which units stop; it is empty if none does.
func (o Outlook) Stops() string {
	const named = 3
	var names []string
	for _, unit := range o.Stopped[:min(named, len(o.Stopped))] {
		names = append(names, unit.String())
	}
	switch all := len(o.Stopped) + o.MoreStopped; {
	case all == 0:
		return ""
	case all == 1:
		return names[0] + " stops"
	case all > named:
		return fmt.Sprintf("%s and %d more units stop", strings.Join(names, ", "), all-named)
	default:
		return strings.Join(names, ", ") + " stop"
	}
}

// MostForeseen is the most steps, moved units and stopped units that a Client receives. It receives all alarms.
const MostForeseen = 1000

// Foresee implements Specifications.
func (r remoteSpecifications) Foresee(ctx context.Context, what Supposition) (Outlook, error) {
	request := &adminv1.ForeseeRequest{Lost: what.Lost, Killed: what.Killed, Survival: what.Survival}
	for _, w := range what.Wishes {
		request.Wishes = append(request.Wishes, adminwire.WishOut(w))
	}
	if what.Spec != nil {
		request.Text = string(what.Spec.JSON())
	}
	answer, err := question(ctx, r.client, adminv1.NewPlanningClient(r.client.rpc()).Foresee, request)
	if err != nil {
		return Outlook{}, err
	}
	seen, err := outlookIn(answer)
	if err != nil {
		return seen, fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, err)
	}
	return seen, nil
}

func outlookIn(o *adminv1.Outlook) (in Outlook, err error) {
	in = Outlook{Rest: o.GetRest(), Moved: []model.Moved{}, MoreSteps: int(o.GetMoreSteps()), MoreMoved: int(o.GetMoreMoved())}
	in.Survival = survivalIn(o.GetSurvival())
	in.Refused, in.Waiting, in.Basis, in.MoreStopped = o.GetRefused(), o.GetWaiting(), o.GetBasis(), int(o.GetMoreStopped())
	for _, name := range o.GetStopped() {
		unit, err := adminwire.UnitIn(name)
		if err != nil {
			return in, err
		}
		in.Stopped = append(in.Stopped, unit)
	}
	if in.Steps, err = stepsIn(o.GetSteps()); err != nil {
		return in, err
	}
	if in.Alarms, err = alarmsIn(o.GetAlarms()); err != nil {
		return in, err
	}
	for _, m := range o.GetMoved() {
		moved := model.Moved{From: processIn(m.GetFrom()), To: processIn(m.GetTo()), Cause: m.GetCause(), Lasted: m.GetLasted().AsDuration(), Later: m.GetLater().AsDuration()}
		if err := moved.Unit.UnmarshalText([]byte(m.GetUnit())); err != nil {
			return in, err
		}
		if err := moved.Kind.UnmarshalText([]byte(m.GetKind())); err != nil {
			return in, err
		}
		in.Moved = append(in.Moved, moved)
	}
	return in, nil
}
