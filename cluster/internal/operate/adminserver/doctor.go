package adminserver

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

const (
	clockApart = time.Second     // by how much clocks may differ
	alarmAge   = 5 * time.Minute // what most alarms that are over by themselves do not reach
	diskShare  = 10              // a disk is nearly full when less than one part in so many is free,
	diskFree   = 10 << 30        // and less than this
)

// Diagnose says what is wrong in a cluster, with a remedy for each: the most urgent finding first. It finds nothing if all is well.
func Diagnose(o admin.Overview, members []admin.Checkup, now time.Time) []admin.Alarm {
	found := majority(o.Status)
	starved, isStarved := starvation(o, members)
	if o.Status.Leader == "" && isStarved {
		found[0].Text += "; " + starved.Member + " is short of processor time"
		found[0].Remedy += "; if they run, " + starved.Remedy
	}
	var heard []admin.Checkup
	for _, c := range members {
		if c.Err != "" {
			remedy := "start it, or repair the network between it and " + o.Status.Member
			if keyring.IsUntrusted(c.Err) {
				remedy = "give it and " + o.Status.Member + " the same secret, before you stop any other member"
			} else if isStarved {
				remedy += "; if it runs, it may be too busy to answer: see " + model.AlarmCPUStarved
			}
			found = append(found, admin.Alarm{Name: model.AlarmSilent, Text: c.Member + " does not answer: " + c.Err, Remedy: remedy}.Declared())
			continue
		}
		heard = append(heard, c)
	}
	for _, c := range heard {
		found = append(found, findings(c, o.Status.Member, heard)...)
		found = append(found, ownAlarms(c, o)...)
	}
	found = append(found, differing(heard)...)
	found = append(found, trustNotices(heard)...)
	if !isStarved { // cpu-starved names a timing itself
		found = append(found, tightTiming(heard)...)
	}
	found = append(found, inTransition(o)...)
	for _, a := range o.Alarms {
		isRepeated := a.Name == model.AlarmCertificate || slices.ContainsFunc(heard, func(c admin.Checkup) bool { return c.Member == a.Member })
		if isFinding(a) && !isRepeated && !mayPass(a, now) { // a member that has answered has told its own alarms
			found = append(found, a)
		}
	}
	slices.SortStableFunc(found, func(a, b admin.Alarm) int { return cmp.Compare(urgency[a.Severity], urgency[b.Severity]) })
	return found
}

// isFinding leaves out notices, except calls-unanswered: only the operator can tell an idle queue from a behaviour that is out of service.
func isFinding(a admin.Alarm) bool {
	return a.Severity != admin.Notice || a.Name == model.AlarmCallsUnanswered
}

// mayPass reports whether an alarm is young and of a kind that mostly ends by itself.
func mayPass(a admin.Alarm, now time.Time) bool {
	return model.AlarmKindOf(a.Name).Passing && a.Severity != admin.Critical && now.Sub(a.Since) < alarmAge
}

// ownAlarms are the alarms of a member that the overview does not have.
func ownAlarms(c admin.Checkup, o admin.Overview) (found []admin.Alarm) {
	for _, a := range c.Alarms {
		told := c.Member == o.Status.Member && slices.ContainsFunc(o.Alarms, func(b admin.Alarm) bool { return b.Text == a.Text })
		if !told && isFinding(a) && a.Name != model.AlarmCertificate {
			a.Text = c.Member + ": " + a.Text
			found = append(found, a)
		}
	}
	return found
}

// starvation returns the alarm cpu-starved of some member. One that is too busy to answer may have shared it before.
func starvation(o admin.Overview, members []admin.Checkup) (_ admin.Alarm, found bool) {
	isStarved := func(a admin.Alarm) bool { return a.Name == model.AlarmCPUStarved }
	for _, c := range members {
		if i := slices.IndexFunc(c.Alarms, isStarved); i >= 0 {
			alarm := c.Alarms[i]
			alarm.Member = c.Member
			return alarm, true
		}
	}
	if i := slices.IndexFunc(o.Alarms, isStarved); i >= 0 {
		alarm := o.Alarms[i]
		alarm.Member = cmp.Or(alarm.Member, o.Status.Member)
		return alarm, true
	}
	return admin.Alarm{}, false
}

// inTransition names units that should be running and are not. If that lasts, or a unit has no active, the leader raises a critical alarm.
func inTransition(o admin.Overview) []admin.Alarm {
	var phases []string
	for _, c := range o.Phases {
		if !slices.Contains([]string{record.Running.String(), record.Idle.String(), record.Completed.String()}, c.Phase) {
			phases = append(phases, fmt.Sprintf("%d %s", c.Units, c.Phase))
		}
	}
	if len(phases) == 0 || o.Status.Leader == "" {
		return nil
	}
	return []admin.Alarm{admin.Alarm{Name: model.AlarmNotRunning, Text: "units are not running: " + strings.Join(phases, ", "), Remedy: "ask again in a moment"}.Declared()}
}

// majority says whether the members can decide, and whether they still could after one more loss.
func majority(s admin.Status) []admin.Alarm {
	voters, up := 0, 0
	for _, m := range s.Members {
		if m.Voter {
			voters++
			if m.State == model.Up.String() {
				up++
			}
		}
	}
	switch {
	case s.Leader == "":
		return []admin.Alarm{admin.Alarm{
			Name: model.AlarmNoLeader, Text: "there is no leader, as " + s.Member + " sees it: nothing fails over",
			Remedy: "start members until more than half of the voters run, or repair the network between them",
		}.Declared()}
	case voters == 1:
		return []admin.Alarm{admin.Alarm{Name: model.AlarmOneVoter, Text: "only one member votes: without it nothing fails over", Remedy: "have at least three members"}.Declared()}
	case 2*(up-1) <= voters:
		return []admin.Alarm{admin.Alarm{
			Name: model.AlarmThinMajority, Text: fmt.Sprintf("%d of %d voters are up: after one more loss nothing fails over", up, voters),
			Remedy: "start the members that are lost, or add some: there should be at least three",
		}.Declared()}
	}
	return nil
}

// findings are what is wrong with one member.
func findings(c admin.Checkup, asked string, heard []admin.Checkup) (found []admin.Alarm) {
	if off := c.Ahead.Abs() - c.Within; off > clockApart {
		way := "ahead of"
		if c.Ahead < 0 {
			way = "behind"
		}
		found = append(found, admin.Alarm{
			Name: model.AlarmClock, Text: fmt.Sprintf("the clock of %s is %s %s that of %s", c.Member, c.Ahead.Abs().Round(100*time.Millisecond), way, asked),
			Remedy: "have NTP set the clocks of both machines: certificates, logs and your code go by a wrong clock, and two that agree shift reminders and deadlines",
		}.Declared())
	}
	if c.DiskFree < c.DiskSize/diskShare && c.DiskFree < diskFree {
		found = append(found, admin.Alarm{
			Name: model.AlarmDisk, Text: fmt.Sprintf("the disk of %s is nearly full: %d of %d MiB are free", c.Member, c.DiskFree>>20, c.DiskSize>>20),
			Remedy: "make room: a member that cannot write its log ends",
		}.Declared())
	}
	if c.Certificate != "" {
		found = append(found, admin.Alarm{Name: model.AlarmCertificate, Text: c.Member + ": " + c.Certificate}.Declared())
	}
	for _, other := range c.Unlinked { // who does not answer is a finding by itself
		if slices.ContainsFunc(heard, func(h admin.Checkup) bool { return h.Member == other }) {
			found = append(found, admin.Alarm{
				Name: model.AlarmLink, Text: fmt.Sprintf("%s has no link to %s", c.Member, other),
				Remedy: fmt.Sprintf("let %s reach the address of %s: look at the firewall and the network between them", c.Member, other),
			}.Declared())
		}
	}
	return found
}

// trustNotices has one notice of each kind for all the members that have told it.
func trustNotices(heard []admin.Checkup) (found []admin.Alarm) {
	for _, notice := range []struct{ name, text string }{
		{model.AlarmNetworkTrusted, "%d of %d members trust the network, so whoever reaches their port is an admin of the cluster: %s"},
		{model.AlarmTwoSecrets, "%d of %d members have two secrets: %s"},
	} {
		var names []string
		for _, c := range heard {
			if slices.ContainsFunc(c.Alarms, func(a admin.Alarm) bool { return a.Name == notice.name }) {
				names = append(names, c.Member)
			}
		}
		if len(names) > 0 {
			text := fmt.Sprintf(notice.text, len(names), len(heard), adminwire.Short(strings.Join(names, ", "), adminwire.MaxBy))
			found = append(found, admin.Alarm{Name: notice.name, Text: text}.Declared())
		}
	}
	return found
}

// tightTiming passes on the advice of the member that needs the longest lease.
func tightTiming(heard []admin.Checkup) []admin.Alarm {
	var worst admin.Checkup
	for _, c := range heard {
		if c.AdvisedLease > worst.AdvisedLease {
			worst = c
		}
	}
	if worst.AdvisedLease == 0 {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmTightTiming, Text: "on " + worst.Member + ", " + worst.TimingAdvice,
		Remedy: "remove the delay, or apply this timing: healthy units may be restarted without it, and a lost machine takes longer to replace with it",
	}.Declared()}
}

// differing says in what members differ that should all have the same.
func differing(heard []admin.Checkup) (found []admin.Alarm) {
	for _, of := range []struct {
		name, what, remedy string
		value              func(admin.Checkup) string
	}{
		{model.AlarmVersions, "versions of the program", "finish the upgrade: restart the others with the new program, one after the other", func(c admin.Checkup) string { return c.Program }},
		{model.AlarmSpecifications, "versions of the specification", "ask again in a moment; a member that stays behind has no contact with the leader", func(c admin.Checkup) string { return fmt.Sprint(c.Spec) }},
		{model.AlarmTiming, "lease timing", "restart those that differ from the specification, one after the other", func(c admin.Checkup) string { return c.Timing }},
	} {
		who := map[string][]string{}
		for _, c := range heard {
			value := cmp.Or(of.value(c), "unknown")
			who[value] = append(who[value], c.Member)
		}
		if len(who) < 2 {
			continue
		}
		var parts []string
		for _, value := range slices.Sorted(maps.Keys(who)) {
			parts = append(parts, strings.Join(who[value], ", ")+" "+verb(who[value])+" "+value)
		}
		found = append(found, admin.Alarm{Name: of.name, Text: "members differ in the " + of.what + ": " + strings.Join(parts, "; "), Remedy: of.remedy}.Declared())
	}
	return found
}

func verb(members []string) string {
	if len(members) == 1 {
		return "has"
	}
	return "have"
}
