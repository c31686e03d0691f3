package alarmshare

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

const (
	maxReported  = 100  // alarms in one report
	maxAlarmText = 1500 // bytes of each text in a report
	maxOfOneKind = 10   // alarms of other members with one name and unit in a status
	maxOrigins   = 3    // members that are named with one alarm
)

// An alarmReport has all alarms that have arisen on one member. It replaces the former report about that member.
type alarmReport struct {
	Member    string         `json:"member"`
	Alarms    []admin.Alarm  `json:"alarms,omitempty"`
	Signs     []outcome.Sign `json:"signs,omitempty"`
	Unreached []string       `json:"unreached,omitempty"` // members to which the sender has no link; the leader passes the report on to them
}

// reportable bounds the alarms of a report. If there are too many, the first of each name stays before the second of any.
func reportable(alarms []admin.Alarm) []admin.Alarm {
	var firsts, others []admin.Alarm
	seen := map[string]bool{}
	for _, a := range alarms {
		for _, text := range []*string{&a.Severity, &a.Name, &a.Unit, &a.Text, &a.Remedy} {
			if len(*text) > maxAlarmText {
				*text = strings.ToValidUTF8((*text)[:maxAlarmText-len("...")], "") + "..."
			}
		}
		if seen[a.Name] {
			others = append(others, a)
		} else {
			firsts, seen[a.Name] = append(firsts, a), true
		}
	}
	all := slices.Concat(firsts, others)
	return all[:min(len(all), maxReported)]
}

// heardAlarms are the latest reports about other members.
type heardAlarms struct {
	mu       sync.Mutex
	byMember map[string]heardReport
}

type heardReport struct {
	alarms []admin.Alarm
	signs  []outcome.Sign
	at     time.Time
}

func (h *heardAlarms) note(r alarmReport, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.byMember == nil {
		h.byMember = map[string]heardReport{}
	}
	h.byMember[r.Member] = heardReport{reportable(r.Alarms), r.Signs[:min(len(r.Signs), maxReported)], now}
}

// current returns the alarms of the reports that have not expired, in the order of their members.
func (h *heardAlarms) current(now time.Time) (alarms []admin.Alarm) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.byMember, func(_ string, r heardReport) bool {
		return len(r.alarms)+len(r.signs) == 0 || now.Sub(r.at) >= reportLasts
	})
	for _, member := range slices.Sorted(maps.Keys(h.byMember)) {
		for _, a := range h.byMember[member].alarms {
			a.Member = member
			alarms = append(alarms, a)
		}
	}
	return alarms
}

// signs is current for the signs of the reports.
func (h *heardAlarms) signs(now time.Time) (signs []outcome.Sign) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, member := range slices.Sorted(maps.Keys(h.byMember)) {
		if r := h.byMember[member]; now.Sub(r.at) < reportLasts {
			for _, s := range r.signs {
				s.Member = member
				signs = append(signs, s)
			}
		}
	}
	return signs
}

// withHeard adds the alarms of other members to a member's own. Alarms with one text are shown once, and name their members.
func withHeard(own, heard []admin.Alarm) []admin.Alarm {
	if len(heard) == 0 {
		return own
	}
	if slices.ContainsFunc(heard, isFileAlarm) { // the member that has tried to apply the file also knows why that failed
		own = slices.DeleteFunc(slices.Clone(own), isFileAlarm)
	}
	origins := map[string][]string{}
	for _, a := range heard {
		origins[a.Text] = append(origins[a.Text], a.Member)
	}
	for _, a := range own {
		delete(origins, a.Text)
	}
	type kind struct{ name, unit string }
	all, shown, omitted := slices.Clone(own), map[kind]int{}, 0
	for _, a := range heard {
		members, isNew := origins[a.Text]
		delete(origins, a.Text)
		switch of := (kind{a.Name, a.Unit}); {
		case !isNew:
		case shown[of] >= maxOfOneKind:
			omitted++
		default:
			shown[of]++
			a.Text += " (on " + nameSome(members) + ")"
			all = append(all, a)
		}
	}
	if omitted > 0 {
		all = append(all, admin.Alarm{Severity: admin.Notice, Text: "and " + plural.Of(omitted, "more alarm") + " of these kinds on other members", Remedy: "gendac doctor lists them"})
	}
	return all
}

func isFileAlarm(a admin.Alarm) bool { return a.Name == model.AlarmFileNotApplied }

func nameSome(members []string) string {
	if len(members) > maxOrigins {
		return fmt.Sprintf("%s and %d more", strings.Join(members[:maxOrigins], ", "), len(members)-maxOrigins)
	}
	return strings.Join(members, ", ")
}
