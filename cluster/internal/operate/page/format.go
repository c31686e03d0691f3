package page

import (
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/internal/plural"
)

// functions are what templates can call.
func functions() template.FuncMap {
	return template.FuncMap{
		"span": span, "count": plural.Of[int], "tone": tone, "join": strings.Join, "has": slices.Contains[[]string], "words": strings.Fields, "sparkline": sparkline,
		"spelled": wishes.Spelled, "cause": wishes.CauseOf, "terms": termsOf, "meaning": meaningOf, "key": keyText, "stateText": stateText,
		"ms":  func(n int64) string { return span(time.Duration(n) * time.Millisecond) },
		"gib": func(n uint64) string { return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30)) },
	}
}

// span is a duration with about three digits.
func span(d time.Duration) string {
	switch ms := float64(d) / float64(time.Millisecond); {
	case d.Abs() >= time.Minute:
		return d.Round(time.Second).String()
	case d.Abs() >= time.Second:
		return fmt.Sprintf("%.2f s", d.Seconds())
	case d.Abs() >= 10*time.Millisecond || d%time.Millisecond == 0:
		return fmt.Sprintf("%.0f ms", ms)
	default:
		return fmt.Sprintf("%.2f ms", ms)
	}
}

// tone is the CSS class of a state. Each class has a sign besides its colour.
func tone(state string) string {
	switch state {
	case "up", "running", "active", "done", "ok":
		return "good"
	case "dead", "down", "lost", "parked", "failed", "critical", "refused", "timed-out":
		return "bad"
	case "suspect", "failing", "unknown", "warning", "starting", "stopping", "quiescing", "open", "blocked", "drained", "halted", "in force":
		return "warn"
	default:
		return "plain"
	}
}

// excerpt is the beginning of bytes that may be anything, as a text.
func excerpt(value []byte, most int) string {
	head := string(value[:min(most, len(value))])
	if !utf8.Valid(value) || strings.ContainsRune(head, 0) {
		head = strconv.Quote(head)
	}
	if len(value) > most {
		head = strings.ToValidUTF8(head, "") + "…"
	}
	return head
}

// keyText is the key of an entity. It is quoted if it would be invisible or misleading otherwise.
func keyText(key string) string {
	quotedKey := strconv.Quote(key)
	if key == "" || key != strings.TrimSpace(key) || quotedKey != `"`+key+`"` {
		return quotedKey
	}
	return key
}

// bidiSpelled makes the characters visible that reorder a line. HTML escaping leaves them, so a user's text could disguise what stands beside it.
var bidiSpelled = strings.NewReplacer(
	"\u202a", `\u202a`, "\u202b", `\u202b`, "\u202c", `\u202c`, "\u202d", `\u202d`, "\u202e", `\u202e`,
	"\u2066", `\u2066`, "\u2067", `\u2067`, "\u2068", `\u2068`, "\u2069", `\u2069`,
)
