package admin

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// planningAPI answers gendac.admin.v1.Planning.
type planningAPI struct{ backend Backend }

// Foresee implements the procedure of that name.
func (a *planningAPI) Foresee(ctx context.Context, r *adminv1.ForeseeRequest) (*adminv1.Outlook, error) {
	what := Supposition{Lost: r.GetLost(), Killed: r.GetKilled(), Survival: r.GetSurvival()}
	for _, w := range r.GetWishes() {
		wish, err := wishIn(w)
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

// Foresee implements Specifications.
func (r remoteSpecifications) Foresee(ctx context.Context, what Supposition) (Outlook, error) {
	request := &adminv1.ForeseeRequest{Lost: what.Lost, Killed: what.Killed, Survival: what.Survival}
	for _, w := range what.Wishes {
		request.Wishes = append(request.Wishes, wishOut(w))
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

func outlookOut(o Outlook) *adminv1.Outlook {
	steps, moved := o.Steps[:min(MostForeseen, len(o.Steps))], o.Moved[:min(MostForeseen, len(o.Moved))]
	out := &adminv1.Outlook{
		Rest: o.Rest, Steps: stepsOut(steps), Alarms: alarmsOut(o.Alarms), Survival: survivalOut(o.Survival),
		MoreSteps: uint32(o.MoreSteps + len(o.Steps) - len(steps)), MoreMoved: uint32(o.MoreMoved + len(o.Moved) - len(moved)),
	}
	for _, m := range moved {
		out.Moved = append(out.Moved, &adminv1.Moved{
			Unit: m.Unit.String(), From: processOut(m.From), To: processOut(m.To), Kind: m.Kind.String(), Cause: m.Cause, Lasted: durationpb.New(m.Lasted),
		})
	}
	return out
}

func outlookIn(o *adminv1.Outlook) (in Outlook, err error) {
	in = Outlook{Rest: o.GetRest(), Moved: []model.Moved{}, MoreSteps: int(o.GetMoreSteps()), MoreMoved: int(o.GetMoreMoved())}
	in.Survival = survivalIn(o.GetSurvival())
	if in.Steps, err = stepsIn(o.GetSteps()); err != nil {
		return in, err
	}
	if in.Alarms, err = alarmsIn(o.GetAlarms()); err != nil {
		return in, err
	}
	for _, m := range o.GetMoved() {
		moved := model.Moved{From: processIn(m.GetFrom()), To: processIn(m.GetTo()), Cause: m.GetCause(), Lasted: m.GetLasted().AsDuration()}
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
