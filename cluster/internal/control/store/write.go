package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/gdict"
)

const (
	// MaxRecords and MaxBytes are how much is to be written at once: beyond that a transaction holds up those that follow for
	// longer than it spares them. The last record may go beyond MaxBytes.
	MaxRecords = 512
	MaxBytes   = 256 << 10

	// maxRefused is how many records of one Write may be refused. Each costs a transaction, and others wait meanwhile.
	maxRefused = 16
)

// maxOps lets one turn of an entity send 10,000 messages, each of which takes up to four operations.
const maxOps = 1 << 16

// Room is what a dictionary needs that has the records of a cluster. It keeps so many bytes for them alone.
func Room(bytes int) []gdict.Option {
	return []gdict.Option{gdict.Reserve(Reserved, bytes), gdict.MaxOps(maxOps)}
}

// Size is how many bytes a record counts for in a transaction.
func (r Record) Size() int { return len(r.Key) + len(r.Value) }

// A Writer does transactions: *gdict.Dict, or gdict.TermWriter.
type Writer interface {
	Txn(ctx context.Context, clauses ...gdict.Clause) (gdict.TxnResult, error)
}

// An Outcome is what became of one record.
type Outcome struct {
	Rev uint64 // of its change; zero if there is an error
	Err error
}

// Refused says whether the dictionary would refuse the same record again, because it is too large.
func (o Outcome) Refused() bool {
	_, is := errors.AsType[*gdict.LimitError](o.Err)
	return is
}

// ErrManyRefused is the outcome of records that were not tried, because too many before them were refused.
var ErrManyRefused = errors.New("store: too many records were refused at once: try again")

// Write stores records in as few transactions as it can, mostly one, and says of each what became of it. A record that is too
// large, or is guarded and was changed by somebody else, is left out, and the others are stored. Any other error is that of
// all records which were not stored before; those may have been stored or not.
func Write(ctx context.Context, w Writer, records []Record) []Outcome {
	outcomes := make([]Outcome, len(records))
	refused := 0
	write(ctx, w, records, indexes(len(records)), outcomes, &refused)
	return outcomes
}

// indexes are the first n numbers from zero.
func indexes(n int) []int {
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}
	return all
}

func write(ctx context.Context, w Writer, records []Record, rest []int, outcomes []Outcome, refused *int) {
	for len(rest) > 0 {
		done, err := w.Txn(ctx, gdict.Then(operations(records, rest)...))
		culprit := -1
		if key := about(err); key != "" {
			for at, i := range rest {
				if records[i].Key == key {
					culprit = at
				}
			}
		}
		switch limit, isLimit := errors.AsType[*gdict.LimitError](err); {
		case culprit >= 0:
			i := rest[culprit]
			outcomes[i].Err = fmt.Errorf("storing %s: %w", records[i].Key, err)
			rest = append(rest[:culprit:culprit], rest[culprit+1:]...)
			if *refused++; *refused < maxRefused {
				continue
			}
			err = ErrManyRefused
		case isLimit && limit.Key == "" && len(rest) > 1: // too much at once, for this leader
			half := len(rest) / 2
			write(ctx, w, records, rest[:half], outcomes, refused)
			rest = rest[half:]
			continue
		case err != nil:
			err = fmt.Errorf("storing %d records, the first of them %s: %w", len(rest), records[rest[0]].Key, err)
		}
		for _, i := range rest {
			outcomes[i] = Outcome{Rev: done.Rev, Err: err}
		}
		return
	}
}

// about is the key that an error names if its record alone is the reason.
func about(err error) string {
	if limit, is := errors.AsType[*gdict.LimitError](err); is {
		return limit.Key
	}
	if conflict, is := errors.AsType[*gdict.ConflictError](err); is {
		return conflict.Key
	}
	return ""
}

func operations(records []Record, rest []int) []gdict.Op {
	ops := make([]gdict.Op, 0, len(rest))
	for _, i := range rest {
		switch r := records[i]; {
		case r.Value == "" && r.all():
			ops = append(ops, gdict.ErasePrefix(r.Key))
		case r.Value == "" && r.Guarded: // the first operation fails if somebody else has changed it
			ops = append(ops, gdict.CompareAndStore(r.Key, r.Rev, nil), gdict.Erase(r.Key))
		case r.Value == "":
			ops = append(ops, gdict.Erase(r.Key))
		case r.Guarded:
			ops = append(ops, gdict.CompareAndStore(r.Key, r.Rev, []byte(r.Value)))
		default:
			ops = append(ops, gdict.Store(r.Key, []byte(r.Value)))
		}
	}
	return ops
}
