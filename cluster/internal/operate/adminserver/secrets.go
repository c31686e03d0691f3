package adminserver

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/redact"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// hidesSecrets says whether the caller may not see the secrets of the specification.
func hidesSecrets(ctx context.Context) bool { return identityOf(ctx).access < admin.Operator }

// shownEntry is an entry of the named dictionary as the caller may see it.
func shownEntry(ctx context.Context, dict string, e gdict.Entry) gdict.Entry {
	if dict == "" && hidesSecrets(ctx) {
		e.Value = redact.Record(e.Key, e.Value)
	}
	return e
}

// specWithSecrets reads a specification that may have been made from what a viewer was shown: hidden values stay as the cluster has them.
func specWithSecrets(ctx context.Context, backend Backend, text string) (*spec.Spec, error) {
	s, err := specIn(text)
	if err != nil || !redact.Masked(s) {
		return s, err
	}
	_, current, err := backend.Specifications().Version(ctx, 0)
	if err != nil {
		return nil, err
	}
	if s, err = redact.Restore(s, current); err != nil {
		return nil, fmt.Errorf("%w: text: %w: write the values out", admin.ErrBadRequest, err)
	}
	return s, nil
}
