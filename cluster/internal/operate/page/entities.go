package page

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"unicode/utf8"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
)

const (
	hotKeysOfAll   = 3  // keys in each list of a group, while all groups are shown
	hotKeysOfOne   = 10 // and while one is chosen
	troubledGroups = 5  // whose failing messages are listed while all groups are shown
	messageRows    = 20
	stateBytes     = 64 << 10 // that are shown of a state
)

// entities is the view of all groups of entities, or of one.
type entities struct {
	admin.Activity
	Alarms   []admin.Alarm
	Names    []string   // of the groups that can be chosen
	Messages []messages // the failing ones first

	// These are set while the visitor searches a group.
	Keys     []string
	NextKeys string
	KeysErr  error
}

// messages are one page of the durable messages to a group.
type messages struct {
	entity.MessagePage
	Title, Group string
	Param        string // of the URL, which has the cursor
	Err          error  // the other parts of the view stand without the list
}

// Shown returns the groups whose hot keys are listed.
func (e entities) Shown(group string) []entity.Activity {
	return slices.DeleteFunc(slices.Clone(e.Groups), func(g entity.Activity) bool {
		return (group != "" && g.Group != group) || len(g.Busiest)+len(g.Longest) == 0
	})
}

func loadEntities(ctx context.Context, v *visit) (any, error) {
	o, err := v.Client.Overview(ctx, admin.Selection{})
	if err != nil {
		return nil, err
	}
	urgent := slices.DeleteFunc(o.Alarms, func(a admin.Alarm) bool { return a.Severity == admin.Notice })
	e, group, top := entities{Alarms: urgent[:min(len(urgent), mostAlarms)]}, v.Q("group"), hotKeysOfAll
	if group != "" {
		top = hotKeysOfOne
	}
	if e.Activity, err = v.Client.Activity(ctx, "", top); err != nil {
		return nil, err
	}
	for _, g := range e.Groups {
		e.Names = append(e.Names, g.Group)
		if group == "" && g.Failing+g.Parked > 0 && len(e.Messages) < troubledGroups {
			e.Messages = append(e.Messages, v.messages(ctx, "Failing and parked messages", "failing", g.Group, entity.MessageFilter{AtLeast: entity.Failing}))
		}
	}
	if group == "" {
		return e, nil
	}
	if !slices.Contains(e.Names, group) {
		e.Names = append(e.Names, group)
	}
	prefix := v.Q("prefix")
	e.Keys, e.NextKeys, e.KeysErr = v.Client.EntityKeys(ctx, group, prefix, v.Q("keys"), pageRows)
	e.Messages = []messages{
		v.messages(ctx, "Failing and parked messages", "failing", group, entity.MessageFilter{Prefix: prefix, AtLeast: entity.Failing}),
		v.messages(ctx, "All pending messages", "pending", group, entity.MessageFilter{Prefix: prefix}),
	}
	return e, nil
}

func (v *visit) messages(ctx context.Context, title, param, group string, f entity.MessageFilter) messages {
	m := messages{Title: title, Param: param, Group: group}
	m.MessagePage, m.Err = v.Client.EntityMessages(ctx, group, f, v.Q(param), messageRows)
	return m
}

// oneEntity is the view of one key.
type oneEntity struct {
	admin.Entity
	Hidden   bool // the visitor may not see the state
	Messages []messages
}

func loadEntity(ctx context.Context, v *visit) (any, error) {
	group, key := v.Q("group"), v.Q("key")
	found, err := v.Client.Entity(ctx, group, key)
	if err != nil && !admin.IsForbidden(err) {
		return nil, err
	}
	pending := v.messages(ctx, "Pending messages", "pending", group, entity.MessageFilter{Key: &key})
	return oneEntity{Entity: found, Hidden: err != nil, Messages: []messages{pending}}, nil
}

// stateText is a stored state for people: short JSON is indented, which may multiply its size.
func stateText(state []byte) string {
	if len(state) <= stateBytes/16 && utf8.Valid(state) && json.Valid(state) && state[0] > ' ' {
		var indented bytes.Buffer
		if json.Indent(&indented, state, "", "  ") == nil {
			state = indented.Bytes()
		}
	}
	return excerpt(state, stateBytes)
}
