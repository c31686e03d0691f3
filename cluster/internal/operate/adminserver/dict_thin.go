package adminserver

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/gdict"
)

// fetchWithin is View.Fetch that ends with ctx.
func fetchWithin(ctx context.Context, view gdict.View, key string) (gdict.Entry, error) {
	if view.Follows(key) {
		return view.Fetch(key)
	}
	for entry, err := range view.ScanContext(ctx, gdict.Range{From: key, To: key + "\x00", Limit: 1}) {
		return entry, err
	}
	return gdict.Entry{}, fmt.Errorf("%w: %.64q", gdict.ErrNotFound, key)
}

// reachWithin returns an error if a list of a prefix could not begin in time.
func reachWithin(ctx context.Context, within *durationpb.Duration, view gdict.View, prefix string) error {
	if view.Follows(prefix) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, beginning(within))
	defer cancel()
	_, err := fetchWithin(ctx, view, prefix)
	if errors.Is(err, gdict.ErrNotFound) {
		return nil
	}
	return err
}
