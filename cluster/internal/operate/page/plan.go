package page

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/internal/shell"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A forecast is the planner's answer with a summary. Its lists are cut to a page.
type forecast struct {
	admin.Outlook
	Tone, Summary string
	MoreAlarms    int
}

// Effect is a hash of what moves, stops or is refused at once. A form sends it back.
func (f *forecast) Effect() string {
	effect := fnv.New32a()
	for _, m := range f.Moved {
		if m.Later == 0 {
			fmt.Fprintln(effect, m.Unit, m.From.Name, m.To.Name)
		}
	}
	fmt.Fprintln(effect, f.Stopped, len(f.Refused))
	return hex.EncodeToString(effect.Sum(nil))
}

// foresee asks the planner, unless there is no leader.
func (v *visit) foresee(ctx context.Context, s admin.Status, what admin.Supposition) (*forecast, error) {
	gone := slices.Concat(what.Lost, what.Killed)
	if s.Leader == "" {
		return &forecast{Tone: "warn", Summary: "Nobody can tell while there is no leader."}, nil
	}
	o, err := v.Client.Specifications().Foresee(ctx, what)
	if err != nil {
		return nil, err
	}
	if why, lost := o.NoMajority(); lost {
		return &forecast{Tone: "bad", Summary: "Everything stops without a majority: " + why + "."}, nil
	}
	f := summarize(o)
	if slices.Contains(gone, s.Leader) {
		f.Summary += " The others elect a leader first."
	}
	if len(gone) == 0 && f.Tone == "good" {
		f.Tone = "plain" // green says that a loss is survived
	}
	return f, nil
}

// survival says which losses the cluster survives, now or by a specification; nothing without a leader.
func (v *visit) survival(ctx context.Context, s admin.Status, next *spec.Spec) ([]admin.Survival, error) {
	if s.Leader == "" {
		return nil, nil
	}
	o, err := v.Client.Specifications().Foresee(ctx, admin.Supposition{Spec: next, Survival: true})
	return o.Survival, err
}

// ifLost foresees the loss of a member's machine; nothing if the member is not up.
func (v *visit) ifLost(ctx context.Context, s admin.Status, member string) (*forecast, error) {
	if !isUp(s, member) {
		return nil, nil
	}
	return v.foresee(ctx, s, admin.Supposition{Lost: []string{member}})
}

func isUp(s admin.Status, member string) bool {
	return slices.ContainsFunc(s.Members, func(m admin.Member) bool { return m.Name == member && m.State == model.Up.String() && !m.Unlisted })
}

func summarize(o admin.Outlook) *forecast {
	f := &forecast{Outlook: o, Tone: "good"}
	if stops := o.Stops(); len(o.Moved) > 0 || stops == "" && len(o.Refused)+len(o.Waiting) == 0 {
		f.Summary = moves(o)
	}
	nowhere, alone := map[model.Unit]bool{}, 0
	for _, a := range o.Alarms {
		switch {
		case a.UnitDown():
			nowhere[a.Unit] = true
		case a.Name == planner.RedundancyLost:
			alone++
		default:
			f.Tone = "warn"
		}
	}
	if alone > 0 {
		f.Summary += " " + plural.Of(alone, "unit") + " would lack a standby."
	}
	for _, unit := range o.Stopped {
		delete(nowhere, unit)
	}
	if len(nowhere) > 0 && o.MoreStopped == 0 {
		f.Tone, f.Summary = "bad", plural.Of(len(nowhere), "unit")+" would have no active member. "+f.Summary
	}
	if stops := o.Stops(); stops != "" {
		f.Tone, f.Summary = "bad", stops+". "+f.Summary
	}
	if undone := slices.Concat(o.Refused, o.Waiting); len(undone) > 0 {
		f.Tone, f.Summary = "bad", strings.Join(undone, ". ")+". "+f.Summary
	}
	if !o.Rest {
		f.Summary += fmt.Sprintf(" Changes go on for more than %v.", admin.Ahead)
	}
	f.Moved, f.Steps, f.Alarms = cut(f.Moved, &f.MoreMoved), cut(f.Steps, &f.MoreSteps), cut(f.Alarms, &f.MoreAlarms)
	return f
}

// moves says in one sentence what moves, and how long it waits for that.
func moves(o admin.Outlook) string {
	if len(o.Moved) == 0 {
		return "No unit moves or stops."
	}
	longest, units := time.Duration(0), map[model.Unit]bool{}
	for _, m := range o.Moved {
		longest, units[m.Unit] = max(longest, m.Later+m.Lasted), true
	}
	when := "at once"
	if longest > 0 {
		when = "after " + span(longest)
	}
	switch first := o.Moved[0]; {
	case o.MoreMoved > 0: // the API has not told how long the others wait
		return fmt.Sprintf("%d units move.", len(o.Moved)+o.MoreMoved)
	case len(units) > 1 && longest == 0:
		return fmt.Sprintf("%d units move at once.", len(units))
	case len(units) > 1:
		return fmt.Sprintf("%d units move, the last one %s.", len(units), when)
	case len(o.Moved) > 1:
		return fmt.Sprintf("%v moves %d times, and is on %s %s.", first.Unit, len(o.Moved), o.Moved[len(o.Moved)-1].To.Name, when)
	default:
		if first.From.Name == first.To.Name {
			return fmt.Sprintf("%v starts again on %s %s.", first.Unit, first.To.Name, when)
		}
		return fmt.Sprintf("%v moves from %s to %s %s.", first.Unit, first.From.Name, first.To.Name, when)
	}
}

// cut leaves a page of a list, and adds to more how many it has left out.
func cut[T any](all []T, more *int) []T {
	*more += max(0, len(all)-pageRows)
	return all[:min(pageRows, len(all))]
}

type plan struct {
	Members  []admin.Member
	Text     string // the specification in the form
	From     uint64 // the version from which the text was made
	Current  spec.Version
	Theirs   []spec.Change // what others have changed since the version From
	Command  string
	Changes  []spec.Change // what the text changes in the current version
	Shown    string        // the digest of the text, which the form sends back
	Forecast *forecast
	Survival []admin.Survival // as the cluster is
	GivesUp  []admin.Survival // by the changes
}

// loadPlan returns the form with its errors, too: a mistake must not cost the visitor the text.
func loadPlan(ctx context.Context, v *visit) (any, error) {
	p := &plan{Text: v.Q("spec"), Command: "gendac plan"}
	o, err := v.Client.Overview(ctx, admin.Selection{})
	if err != nil {
		return p, err
	}
	p.Members = o.Status.Members
	if v.Wishes, err = v.Client.Controls().Wishes(ctx); err != nil {
		return p, err
	}
	what := admin.Supposition{Lost: v.Query["down"], Killed: v.Query["kill"]}
	for _, member := range v.Query["block"] {
		what.Wishes = append(what.Wishes, model.Wish{What: model.Block, Member: member, By: v.Client.By})
	}
	if what.Spec, err = p.read(ctx, v); err != nil {
		return p, err
	}
	var failure error
	if v.Posted && v.Query.Has("apply") {
		if failure = p.apply(ctx, v, o.Status, what); failure == nil {
			return redirect("history"), nil
		}
		if what.Spec, err = p.read(ctx, v); err != nil { // the version may be another by now
			return p, err
		}
		if what.Spec == nil && errors.Is(failure, admin.ErrOtherVersion) { // the first post of a double click has applied the text
			return redirect("history"), nil
		}
	}
	if p.Survival, err = v.survival(ctx, o.Status, nil); err != nil {
		return p, err
	}
	if what.Spec != nil {
		then, err := v.survival(ctx, o.Status, what.Spec)
		if err != nil {
			return p, err
		}
		p.GivesUp = admin.GivenUp(p.Survival, then)
	}
	for _, event := range []string{"down", "kill", "block"} {
		for _, member := range v.Query[event] {
			p.Command += " --if " + shell.Quote(event+" "+member)
		}
	}
	if what.Spec != nil {
		p.Command += " -f FILE"
	}
	if len(what.Lost)+len(what.Killed)+len(what.Wishes) > 0 || what.Spec != nil {
		p.Forecast, err = v.foresee(ctx, o.Status, what)
	}
	return p, cmp.Or(failure, err)
}

// read returns the specification of the form if it differs from the cluster's. An empty or unedited form gets the cluster's.
func (p *plan) read(ctx context.Context, v *visit) (*spec.Spec, error) {
	version, current, err := v.Client.Specifications().Version(ctx, 0)
	if err != nil {
		return nil, err
	}
	p.Current = version
	p.Theirs, p.Changes = nil, nil
	var next *spec.Spec
	if strings.TrimSpace(v.Q("spec")) != "" {
		if next, err = p.edited(ctx, v, current); err != nil {
			return nil, err
		}
	}
	if next != nil {
		p.Changes, p.Shown = spec.Compare(current, next), next.Digest()
	}
	if len(p.Changes) > 0 {
		return next, nil
	}
	text, err := current.YAML()
	p.Text, p.From, p.Theirs = string(text), version.Number, nil
	return nil, err
}

// edited returns the text of the form, or nil if that is still the version that it was filled with. The cluster may have a later one by now.
func (p *plan) edited(ctx context.Context, v *visit, current *spec.Spec) (next *spec.Spec, err error) {
	if p.From, err = strconv.ParseUint(v.Q("from"), 10, 64); err != nil {
		return nil, fmt.Errorf("%w: from: %q: want the number of a version", admin.ErrBadRequest, v.Q("from"))
	}
	if next, err = spec.Parse([]byte(p.Text)); err != nil {
		return nil, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	_, filled, err := v.Client.Specifications().Version(ctx, p.From)
	switch {
	case errors.Is(err, admin.ErrUnknownVersion): // the version is too old to be kept
		return next, nil
	case err != nil:
		return nil, err
	case len(spec.Compare(filled, next)) == 0:
		return nil, nil
	}
	p.Theirs = spec.Compare(filled, current)
	return next, nil
}

// apply stores the text if the form has shown just that text, compared with the current version, and its forecast still holds.
func (p *plan) apply(ctx context.Context, v *visit, s admin.Status, what admin.Supposition) error {
	next := what.Spec
	c, err := v.reasoned()
	switch {
	case err != nil:
		return err
	case next == nil && v.Q("shown") == p.Shown: // the post is repeated
		return nil
	case next == nil || v.Q("shown") != p.Shown:
		return fmt.Errorf("%w: you have edited the text after its preview. Check the new preview, and apply again", admin.ErrChanged)
	case v.Q("expect") != strconv.FormatUint(p.Current.Number, 10):
		return fmt.Errorf("%w: version %d came after your preview, so nothing was applied", admin.ErrOtherVersion, p.Current.Number)
	}
	now, err := v.foresee(ctx, s, what)
	if err != nil {
		return err
	}
	if now.Effect() != v.Q("effect") {
		return fmt.Errorf("%w: the forecast of your preview no longer holds. Check the new one, and apply again", admin.ErrChanged)
	}
	_, err = c.Specifications().Apply(ctx, next, admin.ApplyOptions{Expect: p.Current.Number, StopRemoved: v.Query.Has("stop-removed")})
	return err
}
