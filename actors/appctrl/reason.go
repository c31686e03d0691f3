package appctrl

import "strings"

// maxReason is the most bytes that a controller keeps of an application's error.
const maxReason = 4 << 10

// reasonOf returns an application's error as events, journal and reports have it.
func reasonOf(err error) string {
	reason := err.Error()
	if len(reason) > maxReason {
		reason = reason[:maxReason] + "..."
	}
	return strings.ToValidUTF8(reason, "\ufffd")
}
