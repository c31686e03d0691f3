package node

import (
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
)

// A SavedView is a snapshot of the cluster's own records, those under store.Reserved. "gendac status --save" writes one as JSON.
type SavedView struct {
	At      time.Time         `json:"at"`
	Records map[string][]byte `json:"records"`
	// Voters are the members that voted. Without them a forecast counts the majority only if all members vote.
	Voters []string `json:"voters,omitempty"`
}

// Foresee says what would have become of that cluster, as Control.Foresee does. It needs no member. Placement functions of the program are not
// asked. The error matches admin.ErrBadRequest if the records are not those of a cluster.
func (v SavedView) Foresee(what admin.Supposition) (admin.Outlook, error) {
	return assembly.ForeseeSaved(v.Records, v.Voters, v.At, what)
}
