package genleader

import (
	"bytes"
	"hash/fnv"
	"log/slog"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// ownTypes are the types of this program's behaviour, as frames carry them.
type ownTypes struct {
	described []byte
	hash      uint64
}

func ownTypesOf(b ledger.Typed) ownTypes {
	described, h := b.Types(), fnv.New64a()
	h.Write(described)
	return ownTypes{described, h.Sum64()}
}

// reviewTypes has a leader record other types, one ledger entry at a time: see the type agreement of package replicated.
func (w *steward) reviewTypes() {
	if w.typed == nil || w.barrier.isUp() || w.digests.changing > 0 {
		return
	}
	var others [][]byte
	allAlike := true
	for _, tag := range w.tags {
		allAlike = allAlike && tag.typesHash == w.types.hash
		if tag.typesHash != w.types.hash && tag.types != "" {
			others = append(others, []byte(tag.types))
		}
	}
	if !allAlike && len(others) == 0 {
		return
	}
	g := w.shell.group
	next, needsState := w.typed.NextTypes(others)
	w.typed.ProposedTypes(next)
	switch {
	case bytes.Equal(next, g.appliedLedger().Types):
	case !needsState:
		w.write(&wire.Note{Types: next})
	case g.Diverged() == nil:
		w.replaceState(&wire.Note{Types: next}, func(err error) {
			if err != nil && w.leads() {
				g.cfg.Logger.Warn("new types take effect without the leader's state", slog.Any("err", err))
				w.write(&wire.Note{Types: next})
			}
		})
	}
}
