package usergroups

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/gdict"
)

// typesKeys begins the key of the record of a group's stored types. The name of the group follows.
const typesKeys = store.Reserved + "types/"

// Typed is a replicated.Kind, or a behaviour of that package.
type Typed interface {
	CheckTypes(record []byte) (next []byte, err error)
}

// ErrNoRecord means that CheckTypes has to be repeated.
var ErrNoRecord = errors.New("the record of the stored types cannot be read or written now")

// CheckTypes compares the types of a group with the cluster's record. If they pass, and the member keeps the group's state, it records them.
func CheckTypes(ctx context.Context, dict *gdict.Dict, group string, typed Typed, keepsState bool) error {
	key := typesKeys + group
	stop, err := dict.Follow(ctx, key)
	if err != nil {
		return ErrNoRecord
	}
	defer stop()
	record, _ := dict.Find(key)
	next, err := typed.CheckTypes(record.Value)
	if err != nil || !keepsState || bytes.Equal(next, record.Value) {
		return err
	}
	if _, err := dict.CompareAndStore(ctx, key, record.Rev, next); err != nil {
		return ErrNoRecord
	}
	return nil
}

// barIfRetyped does for a group that the program has opened by itself what the preflight does for a declared one. A group in memory gets no
// record, since its name is free for other types once all members have left it.
func (s *Set) barIfRetyped(name string, group *genleader.Group) {
	typed, is := group.Config().Behaviour.(Typed)
	if !is || declares(s.cfg.Declared, name) {
		return
	}
	for {
		ctx, cancel := context.WithTimeout(s.life, askWithin)
		err := s.catchUp(ctx)
		if err == nil {
			err = CheckTypes(ctx, s.cfg.Dict, name, typed, group.Config().Storage != nil)
		}
		if errors.Is(err, shape.ErrChanged) {
			group.Config().Logger.Error("this process cannot serve a group, and is not ready", slog.Any("err", err))
			s.Bar(ctx, name, err)
		}
		cancel()
		if err == nil {
			return
		}
		select {
		case <-time.After(s.election()):
		case <-group.Done():
			return
		}
	}
}
