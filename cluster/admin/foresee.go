package admin

import (
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Ahead is how far Foresee looks ahead. A loss has its last consequences when the delays of its groups are over.
const Ahead = time.Hour

// A Supposition is what may happen to the cluster, all at once.
type Supposition struct {
	Lost   []string     // members whose machines are lost; LABEL=VALUE stands for all with that label
	Killed []string     // members whose processes are killed
	Wishes []model.Wish // that somebody asks for
	Spec   *spec.Spec   // that is applied; nil: none is
	// Survival asks for Outlook.Survival in place of everything else. It goes only with Spec.
	Survival bool
}

// An Outlook is what becomes of the cluster if something happens, and everybody in contact does what the leader says.
type Outlook struct {
	Steps []model.Step `json:"steps"` // of the leader, in this order
	// Moved are the units that move or start again. How long they stand still does not include the time of their own stop and start.
	Moved  []model.Moved `json:"moved"`
	Alarms []model.Alarm `json:"alarms"` // that are left
	Rest   bool          `json:"rest"`   // nothing more happens within Ahead
	// MoreSteps and MoreMoved are how many a Client has not been told: it hears of the first MostForeseen.
	MoreSteps int `json:"more_steps,omitempty"`
	MoreMoved int `json:"more_moved,omitempty"`
	// Survival has each value of a failure-domain label, and then each member that is up, if it was asked for. Release 0.3 gives none.
	Survival []Survival `json:"survival,omitempty"`
}

// NoMajority reports whether too few voters would be left to have a leader, and how many. Then nothing moves, and every unit stops.
func (o Outlook) NoMajority() (why string, is bool) {
	if len(o.Alarms) == 0 || o.Alarms[0].Name != model.AlarmNoLeader {
		return "", false
	}
	return o.Alarms[0].Why, true
}

// MostForeseen is how many steps, and how many units that move, a member tells a Client. Its answer has every alarm: one may matter to who asks.
const MostForeseen = 1000
