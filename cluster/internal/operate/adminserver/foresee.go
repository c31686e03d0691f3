package adminserver

import (
	"context"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// planningAPI answers gendac.admin.v1.Planning.
type planningAPI struct{ backend Backend }

// Foresee implements the procedure of that name.
func (a *planningAPI) Foresee(ctx context.Context, r *adminv1.ForeseeRequest) (*adminv1.Outlook, error) {
	what := admin.Supposition{Lost: r.GetLost(), Killed: r.GetKilled(), Survival: r.GetSurvival()}
	for _, w := range r.GetWishes() {
		wish, err := adminwire.WishIn(w)
		if err != nil {
			return nil, err
		}
		what.Wishes = append(what.Wishes, wish)
	}
	if r.GetText() != "" {
		s, err := specWithSecrets(ctx, a.backend, r.GetText())
		if err != nil {
			return nil, err
		}
		what.Spec = s
	}
	seen, err := a.backend.Specifications().Foresee(ctx, what)
	if err != nil {
		return nil, err
	}
	return outlookOut(seen), nil
}

func outlookOut(o admin.Outlook) *adminv1.Outlook {
	steps, moved := o.Steps[:min(admin.MostForeseen, len(o.Steps))], o.Moved[:min(admin.MostForeseen, len(o.Moved))]
	out := &adminv1.Outlook{
		Rest: o.Rest, Steps: stepsOut(steps), Alarms: alarmsOut(o.Alarms), Survival: survivalOut(o.Survival),
		MoreSteps: uint32(o.MoreSteps + len(o.Steps) - len(steps)), MoreMoved: uint32(o.MoreMoved + len(o.Moved) - len(moved)),
		Refused: o.Refused, Waiting: o.Waiting, Basis: o.Basis, MoreStopped: uint32(o.MoreStopped + max(0, len(o.Stopped)-admin.MostForeseen)),
	}
	for _, unit := range o.Stopped[:min(admin.MostForeseen, len(o.Stopped))] {
		out.Stopped = append(out.Stopped, unit.String())
	}
	for _, m := range moved {
		out.Moved = append(out.Moved, &adminv1.Moved{
			Unit: m.Unit.String(), From: processOut(m.From), To: processOut(m.To), Kind: m.Kind.String(), Cause: m.Cause, Lasted: durationpb.New(m.Lasted),
			Later: durationpb.New(m.Later),
		})
	}
	return out
}

func survivalOut(all []admin.Survival) (out []*adminv1.Survival) {
	for _, s := range all {
		out = append(out, &adminv1.Survival{
			Member: s.Member, Label: s.Label, Value: s.Value, Loses: s.Loses, Units: uint32(s.Units), Why: s.Why, Planned: s.Planned, Unknown: s.Unknown,
		})
	}
	return out
}
