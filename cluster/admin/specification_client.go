package admin

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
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
