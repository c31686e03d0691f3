package adminserver

import (
	"context"
	"slices"
	"strings"

	"github.com/gendac/gendac/gdict"
)

// A viewableBackend is a Backend whose specification may let viewers see the state of entities.
type viewableBackend interface{ Viewable(group string) bool }

// hidesState reports whether the caller may not see the state, replies and message bodies of a group's entities.
func hidesState(ctx context.Context, backend Backend, group string) bool {
	if !hidesSecrets(ctx) {
		return false
	}
	b, can := backend.(viewableBackend)
	return !can || !b.Viewable(group)
}

// contentRecords are the records under entity/GROUP/ that hold state, replies or message bodies.
var contentRecords = []string{"state", "machine", "request", "inbox"}

// groupOfContent returns the group of a dictionary key that is one of contentRecords.
func groupOfContent(key string) (group string, isContent bool) {
	rest, isEntity := strings.CutPrefix(key, "entity/")
	group, rest, _ = strings.Cut(rest, "/")
	record, _, hasKey := strings.Cut(rest, "/")
	return group, isEntity && hasKey && slices.Contains(contentRecords, record)
}

// shown is an entry of the named dictionary as the caller may see it.
func (d *dictAPI) shown(ctx context.Context, dict string, e gdict.Entry) gdict.Entry {
	group, isContent := groupOfContent(e.Key)
	if dict == "" && isContent && len(e.Value) > 0 && hidesState(ctx, d.backend, group) {
		e.Value = []byte("***")
	}
	return shownEntry(ctx, dict, e)
}
