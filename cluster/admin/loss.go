package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// What a Loss is of.
const (
	LossOfMajority = "majority" // no leader could be elected, and state in memory would be lost
	LossOfUnit     = "unit"     // a unit would be active nowhere
	LossOfPlace    = "place"    // fewer places of a unit would run than its floor says
	LossOfMember   = "member"   // the member could not start again
)

// A Loss is something that the cluster would lose if a member stopped now.
type Loss struct {
	Of   string `json:"of"`             // LossOfMajority, LossOfUnit, LossOfPlace or LossOfMember
	Unit string `json:"unit,omitempty"` // GROUP or GROUP/COPY
	Why  string `json:"why"`            // one line
}

// Error is the line.
func (l *Loss) Error() string { return l.Why }

// MostLosses is the most losses that a Client receives.
const MostLosses = 1000

// Without returns nil if a majority of the voters would still be up without this member, and otherwise a *Loss. The error matches
// ErrNoLeader if that cannot be judged, or ErrUnknownMember. Without does not consider units.
func (s Status) Without(member string) error {
	known := slices.ContainsFunc(s.Members, func(m Member) bool { return m.Name == member })
	switch {
	case !known:
		return fmt.Errorf("%w: %q", ErrUnknownMember, member)
	case s.Leader == "":
		return fmt.Errorf("%w: nobody can tell", ErrNoLeader)
	case len(s.Members) == 1:
		return nil // it has nobody to do without it
	case s.Changing:
		return &Loss{Of: LossOfMajority, Why: "the majority and its state: the voters are being changed, and until that is done, a majority of the former voters is needed too"}
	}
	voters, up := 0, 0
	var away []string
	for _, m := range s.Members {
		switch {
		case m.Voter && m.Name == member:
			voters++
		case m.Voter && m.State == model.Up.String():
			voters, up = voters+1, up+1
		case m.Voter:
			voters++
			away = append(away, m.Name+" is "+m.State)
		case m.Learner && m.Name != member:
			away = append(away, m.Name+" does not vote yet")
		}
	}
	if 2*up > voters {
		return nil
	}
	return &Loss{Of: LossOfMajority, Why: fmt.Sprintf("the majority and its state: %d of %d voters would remain (%s)", up, voters, strings.Join(append(away, member+" would stop"), ", "))}
}

// OkToStop implements Controls.
func (r remoteControls) OkToStop(ctx context.Context, member string) (losses []Loss, err error) {
	answer, err := question(ctx, r.client, adminv1.NewPlanningClient(r.client.rpc()).OkToStop, &adminv1.OkToStopRequest{Member: member})
	if err != nil {
		return nil, err
	}
	for _, l := range answer.GetLosses() {
		losses = append(losses, Loss{Of: l.GetOf(), Unit: l.GetUnit(), Why: l.GetWhy()})
	}
	if answer.GetOk() != (len(losses) == 0) {
		return nil, fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, errors.New("it says neither yes nor no"))
	}
	return losses, nil
}
