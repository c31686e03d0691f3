package fitness

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// entityAlarms are about the entities of a member: at most one of each kind for a group, which names its oldest case.
func entityAlarms(groups []entityhost.GroupStats) (alarms []admin.Alarm) {
	for _, g := range groups {
		alarms = append(alarms, alarmsOfEntities(g)...)
		alarms = append(alarms, callAlarms(g)...)
	}
	return alarms
}

func alarmsOfEntities(g entityhost.GroupStats) (alarms []admin.Alarm) {
	add := func(name string, t entityhost.Trouble, text, remedy string) {
		if !t.Since.IsZero() {
			alarm := admin.Alarm{Name: name, Unit: g.Group, Since: t.Since, Text: g.Group + ": " + name + ": " + oneLine(text), Remedy: remedy}
			alarms = append(alarms, alarm.Declared())
		}
	}
	add(model.AlarmStoreFailing, g.StoreFailing, g.StoreFailing.Why,
		"do what the alarm says, or else repair the store or this member's connection to it; the group then recovers by itself")
	add(model.AlarmStoreLostWrites, g.LostWrites, g.LostWrites.Why, remedyOfLoss(g.LostWrites))
	add(model.AlarmMessageParked, g.OldestParked,
		fmt.Sprintf("%s parked; the oldest is to %.64q %s", plural.Either(g.Parked, "durable message is", "durable messages are"), g.OldestParked.Key, g.OldestParked.Why),
		fmt.Sprintf("see why with \"gendac messages list %[1]s --parked\", correct the receiver, and then: gendac messages retry %[1]s --parked --all", g.Group))
	add(model.AlarmMessageFailing, g.OldestFailing,
		fmt.Sprintf("%s failing; the oldest is to %.64q %s", plural.Either(g.Failing, "durable message keeps", "durable messages keep"), g.OldestFailing.Key, g.OldestFailing.Why),
		"correct the receiver or its store; the message is tried again at least once a minute, until it is parked: gendac messages list "+g.Group+" --failed")
	add(model.AlarmMessageStranded, g.Stranded,
		fmt.Sprintf("durable messages are due, the first to %.64q, and no unit of the group runs entities", g.Stranded.Key),
		"start the group with an application of entity.App, or correct the address in the sender")
	add(model.AlarmEntityStuck, g.OldestStuck,
		fmt.Sprintf("%s still in a callback; the oldest has the key %.64q", plural.Either(g.Stuck, "timed-out entity is", "timed-out entities are"), g.OldestStuck.Key),
		"find what the callback waits for, and give that a deadline; a restart of the member ends it")
	add(model.AlarmIDsCutShort, g.IDsCutShort,
		fmt.Sprintf("request ids last only %v instead of a day, for lack of room in the dictionary; a later repetition takes effect again", g.IDsLast.Round(time.Minute)),
		"move the group to a store with gendac migrate, restart the members with a higher limit, or set Config.Remember to the time that callers need")
	add(model.AlarmEntitiesEvicted, g.Evicted, g.Evicted.Why+", so the least recently used are passivated early",
		"nothing, unless calls have become slow; then give the members more memory, or add members")
	add(model.AlarmMemoryShort, g.Refused, g.Refused.Why,
		"slow the callers down, or find what holds up the handlers: gendac hot "+g.Group)
	return alarms
}

// oneLine keeps the error of a handler or a store from making lines of its own, or steering a terminal.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool { return !unicode.IsGraphic(r) }), " ")
}

func remedyOfLoss(t entityhost.Trouble) string {
	if t.Record == "" {
		return "find out which writes are missing, and repeat them"
	}
	return "the entities continue with the state that the store has; repeat the missing writes, and then: gendac dict del " + t.Record
}

// MoveAlarms reports a move of entities that no unit is left to carry out. The units report every other problem of a move themselves.
func MoveAlarms(move entity.MoveStatus, firstOrder func(group string) (store.Order, bool)) []admin.Alarm {
	runs := func(group string) bool { // its first unit is in the specification, and not stopped
		order, known := firstOrder(group)
		return known && (order.Active != nil || order.Last == "")
	}
	if move.Ended || slices.ContainsFunc(move.Groups, runs) {
		return nil
	}
	first := move.Groups[0]
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmStoreFailing, Unit: first,
		Text: fmt.Sprintf("%s: %s: the move of %s is still %s, and none of these groups is running to carry it out",
			first, model.AlarmStoreFailing, strings.Join(move.Groups, ", "), move.Phase),
		Remedy: "start the groups, or add them to the specification again; the move then goes on, or can be aborted",
	}.Declared()}
}
