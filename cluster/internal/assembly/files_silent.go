package assembly

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// silences are rollout.Silences for any goroutine.
type silences struct {
	mu     sync.Mutex
	latest rollout.Silences
}

// without returns the records without the members that have long been suspect.
func (s *silences) without(records store.View) *store.View {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latest, records.Membership.Members = s.latest.Look(records.Membership.Members, time.Now())
	return &records
}

// awaitedText names the members that a new file waits for.
func awaitedText(records *store.View, carriers []string) string {
	const mostNamed = 3
	var names []string
	for _, m := range records.Membership.Members {
		said := records.Members[m.Member]
		fileless := said.File == "" && said.JoinedAt != 0
		if (m.State == model.Up || m.State == model.Suspect) && !fileless && !slices.Contains(carriers, m.Member.Name) {
			names = append(names, m.Member.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	if slices.Sort(names); len(names) > mostNamed {
		names = append(names[:mostNamed], "others")
	}
	return "; not started with it: " + strings.Join(names, ", ")
}
