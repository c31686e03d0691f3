package admin

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Specifications returns the interface for reading and changing the specification through this client.
func (c Client) Specifications() Specifications { return remoteSpecifications{c} }

type remoteSpecifications struct{ client Client }

func (r remoteSpecifications) api() adminv1.SpecificationClient {
	return adminv1.NewSpecificationClient(r.client.rpc())
}

// Versions implements Specifications.
func (r remoteSpecifications) Versions(ctx context.Context) (versions []spec.Version, err error) {
	all, err := question(ctx, r.client, r.api().Versions, &adminv1.VersionsRequest{})
	for _, v := range all.GetVersions() {
		versions = append(versions, versionIn(v))
	}
	return versions, err
}

// Version implements Specifications.
func (r remoteSpecifications) Version(ctx context.Context, number uint64) (spec.Version, *spec.Spec, error) {
	shown, err := question(ctx, r.client, r.api().Show, &adminv1.ShowRequest{Version: number})
	if err != nil {
		return spec.Version{}, nil, err
	}
	s, err := spec.ParseJSON([]byte(shown.GetText()))
	if err != nil {
		return spec.Version{}, nil, fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, err)
	}
	return versionIn(shown.GetVersion()), s, nil
}

// Apply implements Specifications.
func (r remoteSpecifications) Apply(ctx context.Context, s *spec.Spec, o ApplyOptions) (Applied, error) {
	call := order[*adminv1.ApplyRequest, *adminv1.Applied]
	if o.DryRun {
		call = question
	}
	answer, err := call(ctx, r.client, r.api().Apply, &adminv1.ApplyRequest{
		Text: string(s.JSON()), Expect: o.Expect, By: o.By, Why: o.Why, DryRun: o.DryRun, StopRemoved: o.StopRemoved, Ahead: o.Ahead,
	})
	if err != nil {
		return Applied{}, err
	}
	applied, err := appliedIn(answer)
	if err != nil {
		return applied, fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, err)
	}
	return applied, nil
}

// AwaitVersion implements Specifications. It asks again for as long as ctx lasts.
func (r remoteSpecifications) AwaitVersion(ctx context.Context, number uint64) error {
	missing := ""
	for {
		answer, err := question(ctx, r.client, r.api().AwaitVersion, &adminv1.AwaitVersionRequest{Version: number, FailFast: true})
		if err == nil {
			missing = answer.GetMissing()
		}
		switch {
		case answer.GetFailed(), missing != "" && ctx.Err() != nil:
			return &Unsettled{Version: number, Missing: missing, Failed: answer.GetFailed()}
		case err != nil || missing == "":
			return err
		}
	}
}

func versionIn(v *adminv1.Version) spec.Version {
	return spec.Version{Number: v.GetNumber(), Digest: v.GetDigest(), By: v.GetBy(), Why: v.GetWhy(), At: adminwire.TimeOf(v.GetAt()), Caller: adminwire.CallerIn(v.GetCaller())}
}

func appliedIn(a *adminv1.Applied) (in Applied, err error) {
	in = Applied{Version: versionIn(a.GetVersion()), Changes: []spec.Change{}, GivesUp: survivalIn(a.GetGivesUp())}
	for _, c := range a.GetChanges() {
		in.Changes = append(in.Changes, spec.Change{
			Kind: c.GetKind(), Name: c.GetName(), Field: c.GetField(), From: c.GetFrom(), To: c.GetTo(), Like: c.GetLike(),
		})
	}
	if in.Steps, err = stepsIn(a.GetSteps()); err != nil {
		return in, err
	}
	in.Alarms, err = alarmsIn(a.GetAlarms())
	return in, err
}

func stepsIn(steps []*adminv1.Step) ([]model.Step, error) {
	in := make([]model.Step, len(steps))
	for i, s := range steps {
		in[i].What, in[i].Why = s.GetWhat(), s.GetWhy()
		if err := in[i].Unit.UnmarshalText([]byte(s.GetUnit())); err != nil {
			return in, err
		}
	}
	return in, nil
}

func alarmsIn(alarms []*adminv1.Alarm) ([]model.Alarm, error) {
	in := make([]model.Alarm, len(alarms))
	for i, a := range alarms {
		in[i].Name, in[i].Why, in[i].Running = a.GetName(), a.GetWhy(), a.GetRunning()
		if err := in[i].Unit.UnmarshalText([]byte(a.GetUnit())); err != nil {
			return in, err
		}
	}
	return in, nil
}
