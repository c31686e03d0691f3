package record

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// An Order is the leader's stored decision for one unit.
type Order struct {
	Unit  model.Unit `json:"unit"`
	Epoch uint64     `json:"epoch"` // the highest ever given; it only rises
	// Active is who is active, or is to become so; nil when nobody is. It stays while its holder is lost and no other is given.
	Active *Activation `json:"active,omitempty"`
	// Previous, without an Active, must be known to have ended before anything is activated. With an Active it is who
	// quiesced for it and becomes its standby; a controller may keep it quiesced until then. It carries a handover only
	// if its start has failed.
	Previous *Activation    `json:"previous,omitempty"`
	Quiesce  bool           `json:"quiesce,omitempty"` // Active is to quiesce for Target
	Target   model.Member   `json:"target,omitzero"`
	Standby  []model.Member `json:"standby,omitempty"`
	// Renewal is the latest standby that was told to start anew because the definition of the unit has changed.
	Renewal  Renewal   `json:"renewal,omitzero"`
	Failures []Failure `json:"failures,omitempty"`
	Absent   []Absence `json:"absent,omitempty"` // for whom a standby place is kept
	// LostAt is since when the holder is gone, or, before the first activation, since when a better candidate is waited for.
	LostAt time.Time `json:"lost_at,omitzero"`
	// Completed are the applications that have ended for good. They are not started again before a Restart is asked for.
	Completed []string `json:"completed,omitempty"`
	// MoveTo is where a Rebalance has chosen to move the unit, until the active quiesces for that member.
	MoveTo model.Member `json:"move_to,omitzero"`
	// Renews says that the unit starts anew because its definition has changed: from when the active quiesces for that until the next one
	// runs. What has completed stays so.
	Renews bool `json:"renews,omitempty"`
	// Cause is why the active is to leave its role, until another is active: then it is in Active.Why.
	Cause string `json:"cause,omitempty"`
	// Wish is the latest Move or Restart that was begun for the unit. None is begun twice.
	Wish uint64 `json:"wish,omitempty"`
	// StandbyWish is the latest Rebalance that has moved a standby of the unit.
	StandbyWish uint64 `json:"standby_wish,omitempty"`
	// Stopped has the latest confirmation for each member, by name. It is never changed in place.
	Stopped map[string]Confirmation `json:"stopped,omitempty"`
	// Last is the member that was active last, while the unit is stopped.
	Last string `json:"last,omitempty"`
	// Kept is what the last active has left for the next start, while the unit is stopped; nil if that is nothing. It is never changed in place.
	Kept *Kept `json:"kept,omitempty"`
	// Chosen is the member to which a Move has taken the unit against its tiers. It does not return from there to a better one.
	Chosen string `json:"chosen,omitempty"`
	// Trial is set until the unit has been healthy for min_healthy by a definition that may be new to it.
	Trial Trial `json:"trial,omitzero"`
	// TrialPutOff says that the trial begins anew with the next activation, because the present one proves nothing: a standby with a
	// former definition has taken over, or a further change of the definition has cut the trial short.
	TrialPutOff bool `json:"trial_put_off,omitempty"`
	// Service is nil unless an application has a probe or roles.
	Service *Service `json:"service,omitempty"`
	// Maintenance is nil unless the unit is in maintenance somewhere, or has yet to come out of it.
	Maintenance *Maintenance `json:"maintenance,omitempty"`
}

// A Confirmation says that a fence or an operator has made sure that a member holds nothing of its activations up to an epoch.
type Confirmation struct {
	Epoch uint64 `json:"epoch"`
	Wish  uint64 `json:"wish,omitempty"` // the latest ConfirmStopped that has counted
}

// A Trial is the first run of a unit by a definition.
type Trial struct {
	Definition model.Definition `json:"definition"`
	Err        string           `json:"err,omitempty"` // its first crash or failure
}

// A Renewal has a standby start anew, by just that definition. Until it is told so, a standby goes on by the definition that it has.
type Renewal struct {
	Member     model.Member     `json:"member"`
	Definition model.Definition `json:"definition"`
}

// An Absence is the loss of a member that had a place, which is not given to another for a while.
type Absence struct {
	Member string    `json:"member"`
	Since  time.Time `json:"since"`
}

// Empty reports whether the order has no content, which is the same as no order.
func (o *Order) Empty() bool {
	return o.Epoch == 0 && o.Active == nil && o.Previous == nil && o.Target == (model.Member{}) && o.LostAt.IsZero() && o.Wish == 0 && o.Last == "" &&
		o.Service == nil && o.Maintenance == nil && len(o.Standby)+len(o.Failures)+len(o.Completed)+len(o.Absent) == 0
}

// Apps are the applications that the order names as active, or as having yet to end.
func (o *Order) Apps() []string {
	var names []string
	for _, a := range []*Activation{o.Active, o.Previous} {
		if a != nil {
			names = append(names, a.Apps...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// An Activation is the permission of one member to be active.
type Activation struct {
	Member   model.Member      `json:"member"`
	Epoch    uint64            `json:"epoch"`
	Kind     app.Kind          `json:"kind"`
	From     string            `json:"from,omitempty"`     // the member it fails or takes over from
	Handover map[string][]byte `json:"handover,omitempty"` // by application, and by SeveralOf it
	Why      string            `json:"why,omitempty"`      // what made it necessary
	Apps     []string          `json:"apps,omitempty"`     // what it activates; a member that lacks one of them says so
	// FenceRequired is what its group said then. It counts once the group is removed.
	FenceRequired bool `json:"fence_required,omitempty"`
	// Definition is what it was given out by.
	Definition model.Definition `json:"definition,omitempty"`
	// Addresses are the virtual IP addresses that it may hold, whatever a later specification says.
	Addresses []string `json:"addresses,omitempty"`
	// Fast says that its applications were all fast when it was given out.
	Fast bool `json:"fast,omitempty"`
	// Release is how long after the end of its lease it may still hold something that outlives a kill, such as a mount.
	Release time.Duration `json:"release_ns,omitempty"`
	// Released says that it has ended, and that other units may take its applications and addresses.
	Released bool `json:"released,omitempty"`
	// Loss says why a move that was asked for has brought it no handover.
	Loss HandoverLoss `json:"loss,omitzero"`
}

// SeveralOf returns the key of an application's Report.Handovers in Activation.Handover.
func SeveralOf(application string) string { return application + "/actors" }

// HandoverOf returns what an application is given.
func (a *Activation) HandoverOf(application string) []byte {
	if several := a.Handover[SeveralOf(application)]; len(several) > 0 {
		return several
	}
	return a.Handover[application]
}

// Kept is what the stop of a unit has left.
type Kept struct {
	Handover map[string][]byte `json:"handover,omitempty"` // by application
	Loss     HandoverLoss      `json:"loss,omitzero"`      // what the stop has lost
}

// NextHandover returns the handovers that the active was given, or that wait for the next one.
func (o *Order) NextHandover() map[string][]byte {
	switch {
	case o.Active != nil:
		return o.Active.Handover
	case o.Kept != nil:
		return o.Kept.Handover
	}
	return nil
}

// A HandoverLoss is for the commands that waited for a move whose former active did not stop in order.
type HandoverLoss struct {
	Wish uint64 `json:"wish"` // the latest wish that was open then
	Why  string `json:"why"`
}

// String returns member, epoch and kind: "b1/1 epoch 2 failover(a1)".
func (a *Activation) String() string {
	start := app.Start{Kind: a.Kind, From: a.From}
	return a.Member.String() + " epoch " + strconv.FormatUint(a.Epoch, 10) + " " + start.String()
}

// A Failure keeps a member from being chosen for a while after an application failed there. For longer, and for every later
// process of the same member, it keeps an active that is well from being moved there.
type Failure struct {
	Member model.Member `json:"member"`
	Epoch  uint64       `json:"epoch"` // at which it failed
	Until  time.Time    `json:"until"`
	Count  int          `json:"count,omitempty"` // in a row; each doubles the time

	Instance model.Instance `json:"instance,omitzero"` // that failed
	Err      string         `json:"err,omitempty"`     // why
	Active   bool           `json:"active,omitempty"`  // it failed as active, this time or earlier in the row
	Lost     bool           `json:"lost,omitempty"`    // its process was lost while it was active; a later process may be chosen at once
	// Definition is what it failed by, if it was an application that did: a failure says nothing of another one.
	Definition model.Definition `json:"definition,omitempty"`
}

// String returns what failed where and why, in one line: "a1 has failed lately (pair/switch: no disk)".
func (f Failure) String() string {
	text := f.Member.Name + " failed recently"
	if what := strings.Trim(f.Instance.String()+": "+OneLine(f.Err), ": "); what != "" {
		text += " (" + what + ")"
	}
	return text
}

// maxReason is how many bytes of an error are told in a reason.
const maxReason = 200

// OneLine shortens an error's text for use in a reason: to one line of at most 200 bytes.
func OneLine(err string) string {
	why := strings.Join(strings.Fields(err), " ")
	if len(why) > maxReason {
		why = strings.ToValidUTF8(why[:maxReason], "") + "..."
	}
	return why
}
