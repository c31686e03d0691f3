package procguard

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
)

const (
	maxReason = 200
	maxName   = 64 // of a database or a history, in bytes
)

// Nobody is a list of members that has none.
const Nobody = "-"

// ParseProbe reads what a probe has printed: one line of key=value. It ignores keys that it does not know, which a later version may.
func ParseProbe(out string) (app.Probe, error) {
	line := strings.TrimSpace(out)
	switch {
	case len(out) > maxReport:
		return app.Probe{}, fmt.Errorf("the probe printed more than %d bytes", maxReport)
	case strings.Contains(line, "\n"):
		return app.Probe{}, fmt.Errorf("the probe printed %.80q: more than one line", line)
	}
	var found app.Probe
	seen := map[string]bool{}
	for rest := line; rest != ""; {
		field := rest
		if end := strings.IndexAny(rest, " \t"); end >= 0 && !strings.HasPrefix(rest, "reason=") {
			field = rest[:end]
		}
		rest = strings.TrimLeft(rest[len(field):], " \t")
		key, value, is := strings.Cut(field, "=")
		problem := "not key=value"
		if seen[key] {
			problem = "given twice"
		} else if is {
			problem = setFinding(&found, key, value)
		}
		if seen[key] = true; problem != "" {
			return app.Probe{}, fmt.Errorf("the probe printed %.80q: %s", field, problem)
		}
	}
	if found.Role == "" {
		return app.Probe{}, fmt.Errorf("the probe printed %.80q: no role", line)
	}
	return found, nil
}

// setFinding returns what is wrong with the value, if anything.
func setFinding(p *app.Probe, key, value string) (problem string) {
	var err error
	var yes bool
	switch key {
	case "role":
		if p.Role = app.Found(value); p.Role != app.FoundStopped && p.Role != app.FoundStandby && p.Role != app.FoundActive {
			return "none of stopped, standby and active"
		}
	case "database":
		p.Database, problem = parseName(value)
	case "history":
		p.History, problem = parseName(value)
	case "forks":
		p.Forks, problem = parseForks(value)
	case "position":
		p.Position, problem = parsePosition(value)
		p.HasPosition = true
	case "replayed":
		p.Replayed, problem = parsePosition(value)
		p.HasReplayed = true
	case "synced":
		p.Synced, problem = parsePosition(value)
	case "empty":
		p.Empty, problem = parseTruth(value)
	case "restarted":
		p.Restarted, problem = parseTruth(value)
	case "diverged":
		p.Diverged = strings.ToValidUTF8(value[:min(len(value), maxReason)], "")
	case "reload":
		p.Reload = app.Reload(value)
	case "promotable":
		yes, problem = parseTruth(value)
		p.Unpromotable = !yes
	case "writable":
		yes, problem = parseTruth(value)
		p.Unwritable = !yes
	case "demotable":
		yes, problem = parseTruth(value)
		p.Undemotable = !yes
	case "clean":
		yes, problem = parseTruth(value)
		p.Unclean = !yes
	case "lag":
		if p.Lag, err = time.ParseDuration(value); err != nil || p.Lag < 0 {
			return "not a duration such as 0s or 250ms"
		}
		p.HasLag = true
	case "sync":
		if p.HasSync = true; value == Nobody {
			return ""
		}
		for name := range strings.SplitSeq(value, ",") {
			if p.Sync = append(p.Sync, name); name == "" {
				return "neither names with commas between them nor " + Nobody
			}
		}
	case "reason":
		p.Reason = strings.ToValidUTF8(value[:min(len(value), maxReason)], "")
	}
	return problem
}

func parseTruth(value string) (truth bool, problem string) {
	if value != "true" && value != "false" {
		return false, "neither true nor false"
	}
	return value == "true", ""
}

func parsePosition(value string) (position uint64, problem string) {
	position, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return 0, "not a decimal number of 64 bits"
	}
	return position, ""
}

func parseName(value string) (name, problem string) {
	forbidden := func(r rune) bool { return r <= ' ' || r > '~' || r == ',' || r == '@' }
	if value == "" || len(value) > maxName || strings.ContainsFunc(value, forbidden) {
		return "", fmt.Sprintf("not a name: 1 to %d bytes of printable ASCII, without commas and @", maxName)
	}
	return value, ""
}

func parseForks(value string) (forks []app.Point, problem string) {
	for fork := range strings.SplitSeq(value, ",") {
		name, at, _ := strings.Cut(fork, "@")
		history, badName := parseName(name)
		position, badPosition := parsePosition(at)
		if badName != "" || badPosition != "" {
			return nil, "not HISTORY@POSITION with commas between them"
		}
		forks = append(forks, app.Point{History: history, Position: position})
	}
	return forks, ""
}

// DoubtOf says why a service may still be active, given the result of its probe; nil if it is not. A service that is overloaded or hangs fails
// its probe too, and takes writes all the same.
func DoubtOf(found app.Probe, failure error, needsProof bool) error {
	switch {
	case found.Role == app.FoundActive:
		return errors.New("its service is active")
	case failure != nil && needsProof:
		return fmt.Errorf("its service may be active until its probe prints role=stopped or role=standby (%w)", failure)
	}
	return nil
}
