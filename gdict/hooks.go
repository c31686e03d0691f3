package gdict

import (
	"context"
	"iter"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict/internal/hook"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

func init() { hook.Table = hooks{} }

// hooks has what only a member needs of this package. Package dicthost offers and describes the methods.
type hooks struct{}

func (hooks) Thin(parts ...hook.Part) Option { return thinWith(parts...) }

func (hooks) Logger(logger *slog.Logger) Option { return warningsTo(logger) }

func (hooks) DefaultTotal(n int) Option { return func(s *settings) { s.defaultTotal = uint64(n) } }

func (hooks) EntityLayout(l entitydata.Layout) Option { return entityLayout(l) }

func (hooks) EntityData(d *Dict) entitydata.Remote { return d.entityData() }

func (hooks) WaitingRead(d *Dict) (key string, since time.Time) { return d.waitingRead() }

func (hooks) DictOf(callbacks genleader.Behaviour) (d *Dict, is bool) { return dictOf(callbacks) }

func (hooks) ViewOf(rev uint64, entries ...Entry) View { return viewOf(rev, entries...) }

func (hooks) IsOwned(v View, key string) bool { return v.isOwned(key) }

func (hooks) Recover(stored *genleader.Stored) (View, error) { return recoverStored(stored) }

func (hooks) ImageOf(entries iter.Seq2[Entry, error], rev uint64) genleader.Image {
	return imageOf(entries, rev)
}

func (hooks) ParseRequest(request []byte) (hook.Request, error) { return parseRelayed(request) }

func (hooks) Relay(ctx context.Context, d *Dict, r hook.Request) ([]byte, error) {
	return d.relay(ctx, r.(relayed))
}
