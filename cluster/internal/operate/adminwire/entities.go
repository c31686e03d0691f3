package adminwire

import (
	"strconv"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// The words for the states of a durable message, and for what an operator does with one.
var (
	MessageStates = map[string]entity.MessageState{"waiting": entity.Waiting, "failing": entity.Failing, "parked": entity.Parked}
	Treatments    = map[string]entity.Treatment{"retry": entity.Retry, "park": entity.Park, "drop": entity.Drop}
)

// The targets of a move.
const (
	ToStore      = "store"
	ToDictionary = "dictionary"
)

// KeyOfText is the inverse of admin.KeyText.
func KeyOfText(text string) string {
	if key, err := strconv.Unquote(text); err == nil && text[0] == '"' {
		return key
	}
	return text
}

// MigrationRequest encodes a move.
func MigrationRequest(m entity.Move) *adminv1.MigrationRequest {
	r := &adminv1.MigrationRequest{Groups: m.Groups, To: ToDictionary, Replace: m.Replace, Adopt: m.Adopt, MaxPause: durationpb.New(m.MaxPause)}
	if m.ToStore {
		r.To = ToStore
	}
	return r
}

// MoveOf is the inverse of MigrationRequest.
func MoveOf(r *adminv1.MigrationRequest) entity.Move {
	return entity.Move{Groups: r.GetGroups(), ToStore: r.GetTo() == ToStore, Replace: r.GetReplace(), Adopt: r.GetAdopt(), MaxPause: r.GetMaxPause().AsDuration()}
}

// ActivitiesIn decodes the groups of an answer.
func ActivitiesIn(r *adminv1.ActivityResponse) (groups []entity.Activity) {
	for _, g := range r.GetGroups() {
		groups = append(groups, entity.Activity{
			Group: g.GetGroup(), Rate: g.GetRate(), Live: int(g.GetLive()), Queued: int(g.GetQueued()), Overdue: int(g.GetOverdue()),
			Failing: int(g.GetFailing()), Parked: int(g.GetParked()), Busiest: hotKeysIn(g.GetBusiest()), Longest: hotKeysIn(g.GetLongest()),
		})
	}
	return groups
}

func hotKeysIn(keys []*adminv1.HotKey) (in []entity.HotKey) {
	for _, k := range keys {
		in = append(in, entity.HotKey{
			Key: KeyOfText(k.GetKey()), Unit: k.GetUnit(), Member: k.GetMember(), Rate: k.GetRate(), Queued: int(k.GetQueued()), Waited: k.GetWaited().AsDuration(),
		})
	}
	return in
}
