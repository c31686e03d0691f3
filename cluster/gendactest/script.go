package gendactest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A script is what happens to the members, and when. It is text, so that a failed run can be kept and run again:
//
//	seed 17
//	2.5s kill m1 for 4s
//	9s cut m1 m3 for 2s
type script struct {
	seed   uint64
	faults []fault
}

// A fault is one trouble. It ends by itself, so that a script without it is a script too.
type fault struct {
	at   time.Duration // since the cluster was well for the first time
	what string
	on   []string      // members, or what finds them; of switchover the unit
	last time.Duration // until it is over
	by   time.Duration // for each write, frame or kB; of clock: in each 100 s
}

// isPreset says whether a fault holds from before the members start.
func (f fault) isPreset() bool { return f.at == 0 && (f.what == "clock" || f.what == diskTime) }

func byTime(a, b fault) int { return cmp.Compare(a.at, b.at) }

func (f fault) String() string {
	text := strings.Join(append([]string{f.at.String(), f.what}, f.on...), " ")
	if f.last > 0 {
		text += fmt.Sprintf(" for %v", f.last)
	}
	if f.by != 0 {
		text += fmt.Sprintf(" by %v", f.by)
	}
	return text
}

func (s script) String() string {
	lines := []string{fmt.Sprintf("seed %d", s.seed)}
	for _, f := range s.faults {
		lines = append(lines, f.String())
	}
	return strings.Join(lines, "\n")
}

// parseScript reads what String writes. Empty lines do not count, nor does what follows a #.
func parseScript(text string) (s script, err error) {
	seeded := false
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
			continue
		case words[0] == "seed" && len(words) == 2 && !seeded:
			s.seed, err = strconv.ParseUint(words[1], 10, 64)
			seeded = true
		default:
			var f fault
			f, err = parseFault(words)
			s.faults = append(s.faults, f)
		}
		if err != nil {
			return script{}, fmt.Errorf("gendactest: line %d of the script: %q: %w", i+1, strings.TrimSpace(line), err)
		}
	}
	if !seeded {
		return script{}, fmt.Errorf("gendactest: the script has no line %q", "seed NUMBER")
	}
	slices.SortStableFunc(s.faults, byTime)
	return s, nil
}

func parseFault(words []string) (f fault, err error) {
	if len(words) < 2 {
		return f, fmt.Errorf("want TIME FAULT MEMBER..., such as: 2s kill m1 for 4s")
	}
	if f.at, err = parseTime(words[0]); err != nil {
		return f, err
	}
	f.what = words[1]
	kind, known := kinds[f.what]
	rest := words[2:]
	if !known || len(rest) < len(kind.on) {
		return f, fmt.Errorf("there is no such fault, or it lacks a name")
	}
	f.on, rest = append(f.on, rest[:len(kind.on)]...), rest[len(kind.on):]
	if kind.lasts && len(rest) >= 2 && rest[0] == "for" {
		if f.last, err = parseTime(rest[1]); err != nil {
			return f, err
		}
		rest = rest[2:]
	}
	if kind.by && len(rest) == 2 && rest[0] == "by" {
		parse := parseTime
		if f.what == "clock" || f.what == "slow-disk" { // these may be negative
			parse = time.ParseDuration
		}
		if f.by, err = parse(rest[1]); err != nil {
			return f, err
		}
		rest = nil
	}
	if len(rest) > 0 || kind.lasts && f.last == 0 || kind.by && f.by == 0 {
		return f, fmt.Errorf("%s needs %d names%s%s, and no more", f.what, len(kind.on), given(kind.lasts, ", for TIME"), given(kind.by, ", by TIME"))
	}
	return f, nil
}

func given(is bool, text string) string {
	if is {
		return text
	}
	return ""
}

// maxTime bounds what a script can ask for.
const maxTime = 24 * time.Hour

func parseTime(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err == nil && (d < 0 || d > maxTime) {
		err = fmt.Errorf("a time is from 0 to %v", maxTime)
	}
	return d, err
}

// draw makes the script of a seed: faults within a time, as often as every says, on members and units with these names.
func draw(seed uint64, within, every time.Duration, members, units []string) script {
	d := chance(seed, 1)
	s := script{seed: seed}
	var drawn []string
	for what, kind := range kinds {
		for range kind.often {
			drawn = append(drawn, what)
		}
	}
	slices.Sort(drawn)
	for range max(1, int(within/every)) {
		f := fault{at: d.between(0, within, 10*time.Millisecond), what: drawn[d.roll(len(drawn))]}
		if n := len(s.faults); n > 0 && d.roll(4) == 0 {
			f.at = s.faults[n-1].at + d.between(0, 20*time.Millisecond, time.Millisecond) // while the one before is being dealt with
		}
		kind := kinds[f.what]
		if kind.lasts {
			f.last = []time.Duration{d.between(50*time.Millisecond, time.Second, 10*time.Millisecond), d.between(time.Second, 8*time.Second, 100*time.Millisecond)}[d.roll(2)]
		}
		f.on = aim(&d, f.what, members, units)
		switch f.what {
		case "slow-disk":
			f.by = d.between(10*time.Millisecond, 500*time.Millisecond, 10*time.Millisecond)
		case "clock":
			f.at, f.by = 0, []time.Duration{-1, 1}[d.roll(2)]*d.between(time.Second, 4*time.Second, time.Second)
		}
		if len(f.on) == len(kind.on) {
			s.faults = append(s.faults, f)
		}
	}
	slices.SortStableFunc(s.faults, byTime)
	return s
}

// aim chooses whom a fault strikes: half of them where a unit is active or stands by.
func aim(d *dice, what string, members, units []string) []string {
	unit := units[d.roll(len(units))]
	place := []string{"active:", "active:", "standby:"}[d.roll(3)] + unit
	first := d.roll(len(members))
	switch {
	case what == "switchover":
		return []string{unit}
	case what == "crash":
		return []string{place}
	case len(kinds[what].on) == 2 && len(members) > 1:
		return []string{members[first], members[(first+1+d.roll(len(members)-1))%len(members)]}
	case d.roll(2) == 0 && what != "clock":
		return []string{place}
	}
	return []string{members[first]}
}
