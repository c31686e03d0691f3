package page

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

const (
	listRows   = 200
	valueBytes = 300 // that are shown of a value of the dictionary
)

// An exporter is a view that can be saved as a file.
type exporter interface{ export(io.Writer) }

// A list has all that matches the filter of a view, the first one first.
type list[T any] []T

// Latest is what the page shows, the latest first.
func (l list[T]) Latest() []T {
	rows := slices.Clone(l[max(0, len(l)-listRows):])
	slices.Reverse(rows)
	return rows
}

func (l list[T]) export(w io.Writer) {
	lines := json.NewEncoder(w)
	for _, row := range l {
		if lines.Encode(row) != nil {
			return // the browser is gone
		}
	}
}

// finds says whether one of the fields of a row has the text that the visitor looks for.
func (v *visit) finds(fields ...any) bool {
	return v.Q("text") == "" || strings.Contains(strings.ToLower(fmt.Sprintln(fields...)), strings.ToLower(v.Q("text")))
}

func loadHistory(ctx context.Context, v *visit) (any, error) {
	unit, err := unitNamed(v.Q("unit"))
	if err != nil {
		return nil, err
	}
	var all list[model.Occurrence]
	for o, err := range v.Client.Controls().Events(ctx, model.Since{Unit: unit}) {
		if err != nil {
			return nil, err
		}
		if o.Kind == model.Missed || (v.Q("kind") == "" || v.Q("kind") == string(o.Kind)) && v.finds(o.Units, o.Member, o.What, o.Why) {
			all = append(all, o)
		}
	}
	if v.Q("unit") != "" && len(all) == 0 { // a unit that was removed still has its rows
		if _, err := v.Client.Overview(ctx, admin.Selection{Group: v.Q("unit")}); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(all, func(a, b model.Occurrence) int { return happenedAt(a).Compare(happenedAt(b)) })
	return all, ctx.Err() // events end without an error when the time is over
}

// happenedAt orders the history, in which a move arrives a second late. What was missed came before all that is kept.
func happenedAt(o model.Occurrence) time.Time {
	if o.Kind == model.Missed {
		return time.Time{}
	}
	return o.At
}

func loadAudit(ctx context.Context, v *visit) (any, error) {
	calls, err := v.Client.Calls(ctx)
	return list[model.Call](slices.DeleteFunc(calls, func(c model.Call) bool { return !v.finds(c.Caller, c.By, c.Command(), c.Of, c.Why, c.Outcome()) })), err
}

// loadLogs reads what the processes of a unit have written, or else the log of a member.
func loadLogs(ctx context.Context, v *visit) (any, error) {
	unit, err := unitNamed(v.Q("unit"))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*otherMember)
	defer cancel()
	latest, member := listRows, v.Q("member")
	if v.Q("text") != "" || v.Query.Has("export") {
		latest = 0
	}
	if member == "" && v.Q("unit") != "" {
		u, err := v.unit(ctx, v.Q("unit"))
		if err != nil {
			return nil, err
		}
		if member = cmp.Or(u.Active, failedOn(u)); member == "" {
			return nil, fmt.Errorf("%w: choose the member whose lines you want to read", admin.ErrNoActive)
		}
	}
	lines, err := v.at(member).Lines(ctx, unit, latest)
	return list[tail.Line](slices.DeleteFunc(lines, func(l tail.Line) bool { return !v.finds(l.Text) })), err
}

// failedOn returns a member on which an instance of the unit has failed, or "".
func failedOn(u admin.Unit) string {
	for _, i := range u.Instances {
		if i.Err != "" {
			return i.Member
		}
	}
	return ""
}

type entry struct {
	Key, Value string
	Size       int
	Rev        uint64
}

type entries struct {
	Rows []entry
	Rev  uint64
	Next string // the first key of the following page
}

// dictionary returns what the visitor looks at. The cluster's own keys are shown only to who asks for them.
func (v *visit) dictionary() (dict admin.Dict, prefix string) {
	dict, prefix = v.Client.Dict().Named(v.Q("dict")), v.Q("prefix")
	if !strings.HasPrefix(prefix, admin.ReservedKeys) {
		dict = dict.WithoutOwn()
	}
	return dict, prefix
}

func loadDictionary(ctx context.Context, v *visit) (_ any, err error) {
	var page entries
	dict, prefix := v.dictionary()
	page.Rev, err = dict.List(ctx, gdict.Range{Prefix: prefix, From: v.Q("from"), Limit: pageRows + 1}, gdict.Local, false, func(e gdict.Entry) error {
		if len(page.Rows) == pageRows {
			page.Next = e.Key
		} else {
			page.Rows = append(page.Rows, entry{excerpt([]byte(e.Key), len(e.Key)), excerpt(e.Value, valueBytes), len(e.Value), e.Rev})
		}
		return nil
	})
	return page, err
}
