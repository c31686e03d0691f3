package rollout

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestWhichFileIsNew(t *testing.T) {
	// A version is a letter, the oldest first; "-" is one that is kept no more. A carrier is its file and the version at which it joined.
	for name, c := range map[string]struct {
		versions, settled, carriers string
		want                        FileCode
	}{
		"a first start":                           {"a", "", "a1 a1", Settle},
		"at rest":                                 {"a", "a", "a1 a1", Nothing},
		"a rollout under way":                     {"a", "a", "a1 b1", Partial},
		"a rollout that is complete":              {"a", "a", "b1 b1", Apply},
		"its file has been applied":               {"ab", "a", "b1 b1", Settle},
		"restarts after a later apply":            {"abc", "b", "b3 b3", Nothing},
		"an apply during the rollout":             {"ac", "a", "b1 b2", Settle},
		"and before the rollout has ended":        {"ac", "a", "a1 b1", Nothing},
		"a file that was applied before the last": {"abc", "a", "b3 b3", Settle},
		"a rollout after an apply":                {"ac", "a", "b2 b2", Apply},
		"a rollout after many applies":            {"-c", "a", "b2 b2", Apply},
		"a rollback":                              {"ab", "b", "a2 a2", Apply},
		"an upgrade with the first file":          {"ab", "", "a2 a2", Settle},
		"an upgrade with a new file":              {"ab", "", "c2 c2", Apply},
		"an upgrade after many versions":          {"-b", "", "a2 a2", Unknown},
	} {
		f := Files{Settled: c.settled}
		for i, digest := range c.versions {
			if digest != '-' {
				f.Versions = append([]spec.Version{{Number: uint64(i + 1), Digest: string(digest)}}, f.Versions...)
			}
		}
		for _, word := range strings.Fields(c.carriers) {
			f.Carriers = append(f.Carriers, Carrier{Admitted: true, Digest: word[:1], Since: uint64(word[1] - '0')})
		}
		if got := JudgeFiles(f); got.Code != c.want {
			t.Errorf("%s: %+v, want code %d", name, got, c.want)
		}
	}
}

func TestATimingThatIsAppliedByHandMakesNoFileNew(t *testing.T) {
	f := Files{
		Settled: "a", Retimed: "A", Versions: []spec.Version{{Number: 2, Digest: "b"}, {Number: 1, Digest: "a"}},
		Carriers: []Carrier{{Digest: "A", Since: 2}},
	}
	if got := JudgeFiles(f); got.Code != Settle {
		t.Errorf("%+v", got)
	}
}
