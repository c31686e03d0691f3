package fitness

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// isNearlyFull reports whether less than a fifth is free, or less than the largest value takes.
func isNearlyFull(used, limit uint64) bool {
	return limit > 0 && used+max(limit/5, gdict.DefaultMaxValue) > limit
}

// DictionaryAlarms warns of a dictionary that is nearly full. Contents is a result of Contents.Describe.
func DictionaryAlarms(used, limit uint64, contents string) []admin.Alarm {
	if !isNearlyFull(used, limit) {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name:   model.AlarmDictionaryFull,
		Text:   fmt.Sprintf("dictionary-full: %d of %d KiB are used, and writes of applications that do not fit are refused; %s", used>>10, limit>>10, contents),
		Remedy: "erase keys, shorten Config.Remember of entities, move them to a store with gendac migrate, or restart the members with a higher limit",
	}.Declared()}
}

// OutgrownAlarms warn of a dictionary that the leader's limit has let grow beyond a member's own.
func OutgrownAlarms(used, leadersLimit, ownLimit uint64) []admin.Alarm {
	if used <= ownLimit || leadersLimit <= ownLimit {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name:   model.AlarmMemoryShort,
		Text:   fmt.Sprintf("memory-short: the dictionary has outgrown the %d MiB that this member has for it, and the leader allows %d MiB", ownLimit>>20, leadersLimit>>20),
		Remedy: "give this member as much memory as the others, or set MaxDictionary on all members",
	}.Declared()}
}

// ProblemAlarm is the problem of the cluster's own group on this member. It has a name only while there is a leader.
func ProblemAlarm(view genleader.View, since time.Time) admin.Alarm {
	if view.Leader.Name == "" {
		return admin.Alarm{Severity: admin.Warning, Since: since, Text: view.Problem}
	}
	return admin.Alarm{
		Name: model.AlarmMemberProblem, Since: since, Text: view.Problem, Remedy: "repair what the alarm names: the disk, or a member that does not belong to this cluster",
	}.Declared()
}

// DiscoveryAlarms has an alarm while discovery fails.
func DiscoveryAlarms(found member.View, since time.Time) []admin.Alarm {
	if found.Err == nil {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmDiscovery, Since: since, Text: "discovery: " + found.Err.Error(),
		Remedy: "repair discovery: until then, a member that moves to another address is not found",
	}.Declared()}
}

// StallAlarms come from the group's heartbeats, because the dictionary may not be writable during a stall.
func StallAlarms(view genleader.View) (alarms []admin.Alarm) {
	for _, name := range view.Stalled {
		alarms = append(alarms, admin.Alarm{
			Name:   model.AlarmDiskStalled,
			Text:   "disk-stalled: the disk of " + name + " has completed no write for two lease periods, and " + name + " does not count towards a majority",
			Remedy: "repair that disk; the member recovers when the write returns",
		}.Declared())
	}
	return alarms
}
