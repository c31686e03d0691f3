package assembly

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
)

// lossAlarm says what is lost with the log, and what an operator can do. Its text is the same on every member.
func lossAlarm(l genleader.LogLoss) string {
	if len(l.Survivors) == 0 {
		return l.String()
	}
	furthest := l.Survivors[0].Name
	var steps []string
	if len(l.Missing) > 0 {
		steps = append(steps, fmt.Sprintf("see whether %s can be started with its data directory, which may have later writes", strings.Join(l.Missing, ", ")))
	}
	source := "DIR"
	if !l.Survivors[0].Durable {
		source = "FILE"
		steps = append(steps, fmt.Sprintf("back up %s before it stops (gendac backup FILE --local --admin ADDRESS-OF-%[1]s)", furthest))
	}
	steps = append(steps, "stop all members", fmt.Sprintf("restore the data directory of %s (gendac restore %s --data DIR)", furthest, source),
		"start it with that directory, and the others without state")
	kept := "writes that were acknowledged shortly before may be missing on " + furthest
	if 2*len(l.Stateless) == l.Voters && len(l.Missing) == 0 {
		kept = furthest + " has every write that was acknowledged" // more than half had to have it, and all of the other half are here
	}
	return fmt.Sprintf("%s, and %s; to go on: %s", l, kept, strings.Join(steps, "; "))
}
