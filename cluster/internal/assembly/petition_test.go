package assembly

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/assembly/admission"
)

func TestWhoseWordEndsARoundOfPetitions(t *testing.T) {
	elder := admission.Answer{Verdict: admission.Verdict{Code: admission.Stateless}, RetryAt: "elder"}
	leader := admission.Answer{Verdict: admission.Verdict{Code: admission.NotLeader}, RetryAt: "leader"}
	follower := admission.Answer{Verdict: admission.Verdict{Code: admission.NotLeader}}
	for name, c := range map[string]struct {
		answers      []admission.Answer
		best         admission.Code
		hasUsersWord bool
		want         string
	}{
		"an elder's":                  {[]admission.Answer{{}, elder}, admission.Stateless, false, "elder"},
		"not against the user's":      {[]admission.Answer{elder}, admission.Stateless, true, ""},
		"not if there is a cluster":   {[]admission.Answer{elder, follower}, admission.NotLeader, false, ""},
		"a leader's, against any one": {[]admission.Answer{elder, leader}, admission.NotLeader, true, "leader"},
	} {
		if got := retryAddress(c.answers, c.best, c.hasUsersWord); got != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
