package dictstore

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

const (
	// expiredAtOnce is how many replies one transaction erases, if the dictionary's limits allow that.
	expiredAtOnce = 4096
	// expiryTries is how often replies are read for one transaction, which fails if one of them has changed since.
	expiryTries = 3
)

// Forget implements storage.Store. The time of a reply is within its value. A reply without a time goes with the first
// later reply that has one.
func (s *Store) Forget(ctx context.Context, owner storage.Owner, before time.Time) error {
	var (
		latest  uint64 // the highest revision of an expired reply
		undated bool
	)
	if before.UnixMicro() <= 0 {
		return nil
	}
	err := s.expire(ctx, PrefixOf(owner.Group), before.UnixMicro(), func(at int64, rev uint64) bool {
		if at == 0 {
			undated = true
			return false
		}
		latest = max(latest, rev)
		return true
	})
	if err != nil || !undated {
		return err
	}
	return s.ForgetUndated(ctx, PrefixOf(owner.Group), latest)
}

// A Sample stands for some bytes of the replies that were stored at about one time.
type Sample struct {
	At    time.Time
	Bytes int64
}

// SampleReplies returns about one sample for each sampleBytes of a group's replies, the oldest first.
func (s *Store) SampleReplies(ctx context.Context, keys Prefix, sampleBytes int64) (samples []Sample, err error) {
	for e, err := range s.scan(ctx, gdict.Range{Prefix: keys.Requests()}, entitydata.Filter{StoredBefore: math.MaxInt64, SampleBytes: sampleBytes}) {
		if err != nil {
			return nil, err
		}
		if bytes := entitylayout.SampleWeight(e.Key, e.Value, sampleBytes); bytes > 0 {
			samples = append(samples, Sample{time.UnixMicro(wire.StoredAt(e.Value)), bytes})
		}
	}
	slices.SortFunc(samples, func(a, b Sample) int { return a.At.Compare(b.At) })
	return samples, nil
}

// ForgetUndated erases the replies without a time up to a revision.
func (s *Store) ForgetUndated(ctx context.Context, keys Prefix, upTo uint64) error {
	if upTo == 0 {
		return nil
	}
	return s.expire(ctx, keys, 1, func(_ int64, rev uint64) bool { return rev <= upTo })
}

// expire erases those that isExpired picks among the replies that were stored before a time, in microseconds.
func (s *Store) expire(ctx context.Context, keys Prefix, before int64, isExpired func(at int64, rev uint64) bool) error {
	rest := gdict.Range{Prefix: keys.Requests(), Limit: expiredAtOnce}
	for tries := 1; ; {
		var expired []gdict.Entry
		for e, err := range s.scan(ctx, rest, entitydata.Filter{StoredBefore: before}) {
			if err != nil {
				return err
			}
			if at := wire.StoredAt(e.Value); at < before && isExpired(at, e.Rev) {
				expired = append(expired, e)
			}
			if len(expired) == rest.Limit {
				break
			}
		}
		isErased, err := eraseTogether(ctx, s.dict, expired)
		switch {
		case errors.As(err, new(*gdict.LimitError)) && len(expired) > 1:
			rest.Limit = len(expired) / 2
		case err != nil:
			return err
		case !isErased && tries < expiryTries:
			tries++
		case len(expired) < rest.Limit:
			return nil
		default:
			rest.From, tries = expired[len(expired)-1].Key+"\x00", 1
		}
	}
}
