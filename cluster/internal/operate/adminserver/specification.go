package adminserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/internal/operate/redact"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// specificationAPI answers gendac.admin.v1.Specification.
type specificationAPI struct{ backend Backend }

// Versions implements the procedure of that name.
func (a *specificationAPI) Versions(ctx context.Context, _ *adminv1.VersionsRequest) (*adminv1.VersionsResponse, error) {
	versions, err := a.backend.Specifications().Versions(ctx)
	all := &adminv1.VersionsResponse{}
	for _, v := range versions {
		all.Versions = append(all.Versions, versionOut(v))
	}
	return all, err
}

// Show implements the procedure of that name.
func (a *specificationAPI) Show(ctx context.Context, r *adminv1.ShowRequest) (*adminv1.ShowResponse, error) {
	v, s, err := a.backend.Specifications().Version(ctx, r.GetVersion())
	if err != nil {
		return nil, err
	}
	text := s.JSON()
	if hidesSecrets(ctx) {
		text = redact.Spec(s)
	}
	return &adminv1.ShowResponse{Version: versionOut(v), Text: string(text)}, nil
}

// Apply implements the procedure of that name.
func (a *specificationAPI) Apply(ctx context.Context, r *adminv1.ApplyRequest) (*adminv1.Applied, error) {
	s, err := specWithSecrets(ctx, a.backend, r.GetText())
	if err != nil {
		return nil, err
	}
	call := CallOf(ctx)
	applied, err := a.backend.Specifications().Apply(ctx, s, admin.ApplyOptions{
		Caller: call.Caller, By: cmp.Or(r.GetBy(), call.By), Why: cmp.Or(r.GetWhy(), call.Why), Expect: r.GetExpect(), DryRun: r.GetDryRun(), StopRemoved: r.GetStopRemoved(), Ahead: r.GetAhead(),
	})
	if err == nil || r.GetDryRun() {
		keptElsewhere(ctx) // as a version, or nothing was to change
	}
	return appliedOut(applied), err
}

// AwaitVersion implements the procedure of that name.
func (a *specificationAPI) AwaitVersion(ctx context.Context, r *adminv1.AwaitVersionRequest) (*adminv1.AwaitVersionResponse, error) {
	err := a.backend.Specifications().AwaitVersion(ctx, r.GetVersion())
	if unsettled, is := errors.AsType[*admin.Unsettled](err); is {
		if unsettled.Failed && !r.GetFailFast() {
			<-ctx.Done() // the caller would ask again at once
		}
		return &adminv1.AwaitVersionResponse{Missing: unsettled.Missing, Failed: unsettled.Failed}, nil
	}
	return &adminv1.AwaitVersionResponse{}, err
}

// specIn reads a specification as callers write it.
func specIn(text string) (*spec.Spec, error) {
	if s, err := spec.ParseJSON([]byte(text)); err == nil && string(s.JSON()) == text {
		return s, nil // a client has filled the defaults, or has made it from a stored version, which keeps its meaning
	}
	s, err := spec.Parse([]byte(text))
	if e, is := errors.AsType[*spec.Error](err); is && e.Field == "electorate.expect" && json.Valid([]byte(text)) {
		s, err = spec.ParseJSON([]byte(text)) // made from a stored version, as by a rollback; the cluster has begun already
	}
	if err != nil {
		return nil, fmt.Errorf("%w: text: %w", admin.ErrBadRequest, err)
	}
	return s, nil
}

func versionOut(v spec.Version) *adminv1.Version {
	return &adminv1.Version{Number: v.Number, Digest: v.Digest, By: v.By, Why: v.Why, At: adminwire.Moment(v.At), Caller: adminwire.CallerOut(v.Caller)}
}

func appliedOut(a admin.Applied) *adminv1.Applied {
	out := &adminv1.Applied{Version: versionOut(a.Version), Steps: stepsOut(a.Steps), Alarms: alarmsOut(a.Alarms), GivesUp: survivalOut(a.GivesUp)}
	for _, c := range a.Changes {
		out.Changes = append(out.Changes, &adminv1.Difference{Kind: c.Kind, Name: c.Name, Field: c.Field, From: c.From, To: c.To, Like: c.Like})
	}
	return out
}

func stepsOut(steps []model.Step) (out []*adminv1.Step) {
	for _, s := range steps {
		out = append(out, &adminv1.Step{Unit: s.Unit.String(), What: s.What, Why: s.Why})
	}
	return out
}

func alarmsOut(alarms []model.Alarm) (out []*adminv1.Alarm) {
	for _, a := range alarms {
		out = append(out, &adminv1.Alarm{Unit: a.Unit.String(), Name: a.Name, Why: a.Why, Running: a.Running})
	}
	return out
}
