package assembly

import (
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
)

// TestALossOfTheLogSaysWhatToDo: the words are for whoever reads them, on any member. A survivor in memory is saved first; one that
// keeps its log on disk is restored in place.
func TestALossOfTheLogSaysWhatToDo(t *testing.T) {
	for _, c := range []struct {
		name string
		loss genleader.LogLoss
		want string
	}{
		{
			"two of three in memory",
			genleader.LogLoss{Voters: 3, Survivors: []genleader.Survivor{{Name: "c1"}}, Stateless: []string{"a1", "b1"}},
			"no leader can come: 2 of 3 voters were restarted and have lost the log (a1, b1); it is left on c1, and writes that were acknowledged " +
				"shortly before may be missing on c1; to go on: back up c1 before it stops (gendac backup FILE --local --admin ADDRESS-OF-c1); " +
				"stop all members; restore the data directory of c1 (gendac restore FILE --data DIR); start it with that directory, and the others without state",
		},
		{
			"the survivor has a directory, and another is away",
			genleader.LogLoss{
				Voters: 4, Survivors: []genleader.Survivor{{Name: "c1", Durable: true}}, Stateless: []string{"a1", "b1"}, Missing: []string{"d1"},
			},
			"no leader can come: 2 of 4 voters were restarted and have lost the log (a1, b1); it is left on c1; no link to d1, and writes that were " +
				"acknowledged shortly before may be missing on c1; to go on: see whether d1 can be started with its data directory, which may have later writes; " +
				"stop all members; restore the data directory of c1 (gendac restore DIR --data DIR); start it with that directory, and the others without state",
		},
		{
			"half of the voters",
			genleader.LogLoss{Voters: 2, Survivors: []genleader.Survivor{{Name: "b1"}}, Stateless: []string{"a1"}},
			"no leader can come: 1 of 2 voters were restarted and have lost the log (a1); it is left on b1, and b1 has every write that was " +
				"acknowledged; to go on: back up b1 before it stops (gendac backup FILE --local --admin ADDRESS-OF-b1); " +
				"stop all members; restore the data directory of b1 (gendac restore FILE --data DIR); start it with that directory, and the others without state",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			k := aPair(t)
			k.view.Phase, k.view.Leader, k.view.LogLoss, k.view.Problem = genleader.Gathering, genleader.Member{}, c.loss, c.loss.String()
			if got := statusOf(k).Alarms; len(got) != 2 || got[0] != c.want {
				t.Errorf("alarms %q\nwant %q and what was known last", got, c.want)
			}
		})
	}
}
