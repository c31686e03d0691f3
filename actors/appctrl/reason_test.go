package appctrl

import (
	"errors"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestAPanicIsOneShortLineOfTheJournal(t *testing.T) {
	line := Entry{Event: reasonOf(errors.New("caf\xe9\r\n" + strings.Repeat("ü", 1<<20)))}.String()
	if len(line) > 2*maxReason || !utf8.ValidString(line) || strings.ContainsAny(line, "\r\n") {
		t.Errorf("%d bytes: %.100q", len(line), line)
	}
}
