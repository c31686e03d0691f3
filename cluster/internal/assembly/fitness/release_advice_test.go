package fitness

import (
	"strings"
	"testing"
	"time"
)

func TestAdviceQuotesARevision(t *testing.T) {
	for revision, want := range map[string]string{"v1.2": "v1.2", "v2 (it's $new)": `'v2 (it'\''s $new)'`} {
		if got := TrialAlarm(revision, "", "", time.Time{}).Remedy; !strings.HasSuffix(got, "gendac approve "+want) {
			t.Errorf("got %s", got)
		}
	}
}
