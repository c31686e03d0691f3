package rig

import (
	"regexp"
	"testing"
)

// Matches is [Patience.Await] for a text that has to come without an error, and to match a regular expression. It returns the last group
// of the match.
func (p Patience) Matches(t testing.TB, pattern string, look func() (string, error)) string {
	t.Helper()
	var match []string
	p.Await(t, "a text that matches "+pattern, func() (any, bool) {
		text, err := look()
		match = regexp.MustCompile(pattern).FindStringSubmatch(text)
		return []any{text, err}, err == nil && match != nil
	})
	return match[len(match)-1]
}

// Find returns what the first group of a regular expression matches in a file, such as a page of the manual. The test fails without a match.
func Find(t testing.TB, file, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(Read(t, file))
	if match == nil {
		t.Fatalf("%s lacks %s", file, pattern)
	}
	return match[1]
}
