// Package dicthost is not for users: it has what a member needs of package gdict to be thin, to relay writes, and to back up and restore.
package dicthost

import (
	"context"
	"iter"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/internal/hook"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

type (
	// A Part is keys that a thin dictionary has from its start.
	Part = hook.Part
	// A Request is a write of a program that is no member. A member reads it with ParseRequest, decides whether it may be done, and
	// passes it on with Relay.
	Request = hook.Request
)

// table has the private functions of package gdict, which is initialized before this one.
var table = hook.Table.(interface {
	Thin(parts ...Part) gdict.Option
	Logger(logger *slog.Logger) gdict.Option
	DefaultTotal(n int) gdict.Option
	EntityLayout(l entitydata.Layout) gdict.Option
	EntityData(d *gdict.Dict) entitydata.Remote
	WaitingRead(d *gdict.Dict) (key string, since time.Time)
	DictOf(callbacks genleader.Behaviour) (d *gdict.Dict, is bool)
	ViewOf(rev uint64, entries ...gdict.Entry) gdict.View
	IsOwned(v gdict.View, key string) bool
	Recover(stored *genleader.Stored) (gdict.View, error)
	ImageOf(entries iter.Seq2[gdict.Entry, error], rev uint64) genleader.Image
	ParseRequest(request []byte) (Request, error)
	Relay(ctx context.Context, d *gdict.Dict, r Request) ([]byte, error)
})

// Thin makes a dictionary for a member with genleader.Config.Thin. It has only these parts, the prefixes of its open watches, and
// those of gdict.Dict.Follow, which describes its reads.
func Thin(parts ...Part) gdict.Option { return table.Thin(parts...) }

// DefaultTotal lowers the default of gdict.MaxTotal to n bytes beside a reserve.
func DefaultTotal(n int) gdict.Option { return table.DefaultTotal(n) }

// Logger says where a thin dictionary warns of reads. The default is slog.Default().
func Logger(logger *slog.Logger) gdict.Option { return table.Logger(logger) }

// EntityLayout tells a dictionary where package entity keeps its data.
func EntityLayout(l entitydata.Layout) gdict.Option { return table.EntityLayout(l) }

// EntityData returns how package entity reads on a thin member. It is nil on any other member.
func EntityData(d *gdict.Dict) entitydata.Remote { return table.EntityData(d) }

// WaitingRead returns the first key and the start of the oldest read without an error result that has waited for a server for more
// than gdict.DefaultTimeout. The time is zero if there is none.
func WaitingRead(d *gdict.Dict) (key string, since time.Time) { return table.WaitingRead(d) }

// DictOf returns the dictionary whose callbacks these are, if they are one's.
func DictOf(callbacks genleader.Behaviour) (d *gdict.Dict, is bool) { return table.DictOf(callbacks) }

// ViewOf returns a view that has only these entries, as of a revision. It is for programs that were sent a part of a dictionary.
func ViewOf(rev uint64, entries ...gdict.Entry) gdict.View { return table.ViewOf(rev, entries...) }

// IsOwned reports whether a key is erased when its owner ends.
func IsOwned(v gdict.View, key string) bool { return table.IsOwned(v, key) }

// Recover returns the dictionary that a member has stored, with every write in its log. It needs no group.
func Recover(stored *genleader.Stored) (gdict.View, error) { return table.Recover(stored) }

// ImageOf returns a dictionary of entries for genleader.Seed. Their keys must ascend, and all get the revision rev.
func ImageOf(entries iter.Seq2[gdict.Entry, error], rev uint64) genleader.Image {
	return table.ImageOf(entries, rev)
}

// ParseRequest reads a request. It fails with a *gdict.RefusedError for what is none, and for what only a member may say.
func ParseRequest(request []byte) (Request, error) { return table.ParseRequest(request) }

// Relay brings a result of ParseRequest to the leader, and returns the reply for its sender. Its errors are those of a gdict.Caller.
func Relay(ctx context.Context, d *gdict.Dict, r Request) ([]byte, error) {
	return table.Relay(ctx, d, r)
}
