package spec

import (
	"regexp"
	"time"
)

// A Duration is a time.Duration that is written with its unit: "1s", "1300ms". Never is written "never".
type Duration time.Duration

// Never is a FailoverDelay or RebalanceAfter that does not end. It is a hundred years, so that it can be added to a time and to itself.
const Never = Duration(100 * 365 * 24 * time.Hour)

// Std returns d as the standard library's type.
func (d Duration) Std() time.Duration { return time.Duration(d) }

// String returns the shortest text with a unit: "1.3s", "5m", "0s".
func (d Duration) String() string {
	if d == Never {
		return "never"
	}
	text := time.Duration(d).String()
	for _, tail := range []string{"m0s", "h0m"} {
		if cut := text[:max(0, len(text)-2)]; len(text) > 3 && text[len(text)-3:] == tail {
			text = cut
		}
	}
	return text
}

// MarshalText writes what String returns.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText accepts "never", days of 24 hours ("1d12h"), "min" and "sec" for m and s, and what time.ParseDuration accepts, except a
// number without a unit.
// A refusal is a *Error.
func (d *Duration) UnmarshalText(text []byte) error {
	if string(text) == "never" {
		*d = Never
		return nil
	}
	parsed, ok := parseDuration(string(text))
	if !ok {
		return &Error{Value: string(text), Problem: "not a duration: write a number and a unit, such as 500ms, 5s or 2m"}
	}
	*d = Duration(parsed)
	return nil
}

var withDays = regexp.MustCompile(`^([\d.]+)d(\d.*[a-z])?$`)

var unitWord = regexp.MustCompile(`[a-z]+`)

// shortUnit returns the unit as time.ParseDuration knows it.
func shortUnit(unit string) string {
	if unit == "min" || unit == "sec" {
		return unit[:1]
	}
	return unit
}

func parseDuration(text string) (time.Duration, bool) {
	text = unitWord.ReplaceAllStringFunc(text, shortUnit)
	parts := withDays.FindStringSubmatch(text)
	if parts == nil {
		d, err := time.ParseDuration(text)
		return d, err == nil && text != "0"
	}
	hours, errDays := time.ParseDuration(parts[1] + "h")
	rest, errRest := time.ParseDuration("0s" + parts[2])
	return 24*hours + rest, errDays == nil && errRest == nil && hours <= (Never.Std()-rest)/24
}
