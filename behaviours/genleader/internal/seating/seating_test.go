package seating

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// groupOf reads one word for each member: V votes or l learns, and then any of * leads, n newcomer, a away, g gone, s stops, S has just
// begun to stop, x no candidate, r removed, m in memory, b behind, and a digit for its zone.
func groupOf(text string) Group {
	g := Group{MaxVoters: 5, Probation: 5 * time.Second, Together: time.Second}
	for _, word := range strings.Fields(text) {
		if word == "lasting" || word == "young" {
			g.Lasting, g.Young = word == "lasting", word == "young"
			continue
		}
		has := func(letters string) bool { return strings.ContainsAny(word, letters) }
		m := Member{
			ID: uint64(len(g.Members) + 1), Votes: has("V"), Leads: has("*"), Candidate: !has("xgr"), Durable: !has("m"),
			CaughtUp: !has("agb"), Away: has("ag"), Gone: has("g"), Removed: has("r"), Leaving: has("sS"),
		}
		if !has("n") {
			m.WellFor = time.Minute
		}
		if has("s") {
			m.LeavingFor = 2 * time.Second
		}
		if has("123") {
			m.Domains = []string{word[len(word)-1:]}
		}
		g.Members = append(g.Members, m)
	}
	return g
}

// atRest makes all changes, and returns who votes then.
func atRest(t *testing.T, g Group) (votes string) {
	t.Helper()
	for changes := 0; Next(g).Any(); changes++ {
		if changes > 10 {
			t.Fatalf("%+v does not come to rest", g)
		}
		change := Next(g)
		for i, m := range g.Members {
			g.Members[i].Votes = (m.Votes && m.ID != change.Demote) || slices.Contains(change.Promote, m.ID)
		}
	}
	for _, m := range g.Members {
		votes += map[bool]string{true: "V", false: "-"}[m.Votes]
	}
	return votes
}

func TestWhoVotesAtRest(t *testing.T) {
	for group, want := range map[string]string{
		"V* l":                     "V-",
		"V* l l":                   "VVV",
		"V* l ln":                  "V--",
		"young V* ln ln ln ln":     "VVV--",
		"V* l l l":                 "VVV-",
		"V* l l l l l":             "VVVVV-",
		"V* V":                     "V-",
		"V* V ls":                  "VV-", // the vote that was given up can still be taken back
		"V* V V Va":                "VVV-",
		"V* V V V Va":              "VVV--",
		"V* V V Va Va":             "VVV--",
		"V* V Vb V Va":             "VV-V-",
		"V* V Va":                  "VVV",
		"V* V Vg":                  "V--",
		"V* Vb Vg":                 "VVV",
		"V* V Va ln":               "VV-V",
		"V* V Va ln l":             "VV--V",
		"V* V Vs l":                "VV-V",
		"V* V Vs ln":               "VVV-",
		"V* V VS":                  "VVV",
		"V* V VSm":                 "VV-",
		"V* Vs Vs":                 "V--",
		"V* Vs Va":                 "V--",
		"V*s l":                    "VV",
		"V*s ln":                   "V-",
		"V*s Vs Vs":                "VVV",
		"V*s Vs Vg":                "VVV",
		"V*sm Vsm Vsm":             "V--",
		"V*1 V1 V2 l3":             "V-VV",
		"V*1 V1 V2 ln3":            "VVV-",
		"V*1 V1 V2 V3":             "V-VV",
		"lasting V* V Vs":          "VVV",
		"lasting V* V Vsm":         "VV-",
		"lasting V* V V Va Va":     "VVVVV",
		"lasting V* V Vs l":        "VV-V",
		"lasting V* Vx Vx":         "VVV",
		"lasting V* Vr Vr":         "V--",
		"lasting V* Vx Vx l":       "V-VV",
		"lasting V* V V Vx Vx":     "VVV--",
		"lasting V*x l":            "VV",
		"lasting V* V V Vx Vx ln":  "VVVVV-",
		"lasting V* V Vxs":         "VV-",
		"lasting V* V Va lx lx lx": "VVV---",
	} {
		if got := atRest(t, groupOf(group)); got != want {
			t.Errorf("%s: %s, want %s", group, got, want)
		}
	}
}

// Of all groups of five members, no change may leave a healthy electorate without a majority that has caught up.
func TestNoChangeCostsTheMajority(t *testing.T) {
	kinds := strings.Fields("V Va Vg Vs Vb Vx l ln la ls")
	for number := range 10_000 {
		words := []string{"V*"}
		for rest := number; len(words) < 5; rest /= len(kinds) {
			words = append(words, kinds[rest%len(kinds)])
		}
		for _, mode := range []string{"", "lasting "} {
			g := groupOf(mode + strings.Join(words, " "))
			majority := func() bool {
				return 2*len(g.where(func(m Member) bool { return m.Votes && m.CaughtUp })) > len(g.voters())
			}
			if had := majority(); atRest(t, g) != "" && had && !majority() {
				t.Fatalf("%s%s loses its majority", mode, words)
			}
		}
	}
}
