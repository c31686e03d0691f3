package admin

import (
	"context"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// An Entity is where a key lives, and what is stored of it.
type Entity struct {
	entity.Inspection
	Problem string // why its unit has not answered; only Unit, Member and Epoch are known then
}

// KeyText returns a key as the API writes it: as it is, or in Go's double quotes if it is not UTF-8 or begins with such a quote.
func KeyText(key string) string {
	if utf8.ValidString(key) && !strings.HasPrefix(key, `"`) {
		return key
	}
	return strconv.Quote(key)
}

// Entity says where a key of a group of entities lives, and what is stored of it. It needs operator access unless the group is
// viewable, and fails as Status does, or with ErrUnknownGroup.
func (c Client) Entity(ctx context.Context, group, key string) (Entity, error) {
	r, err := question(ctx, c, adminv1.NewEntitiesClient(c.rpc()).Show, &adminv1.EntityRequest{Group: group, Key: []byte(key)})
	e := Entity{Problem: r.GetProblem(), Inspection: entity.Inspection{
		Unit: r.GetUnit(), Member: r.GetMember(), Epoch: r.GetEpoch(),
		Live: r.GetLive(), Version: int(r.GetVersion()), State: r.GetState(), Machine: r.GetMachine(),
	}}
	for _, m := range r.GetPending() {
		shown := entity.Pending{From: entity.Address{Group: m.GetFromGroup(), Key: string(m.GetFromKey())}, Name: string(m.GetName()), Type: m.GetType()}
		if m.GetDue() != 0 {
			shown.Due = time.UnixMicro(m.GetDue())
		}
		e.Pending = append(e.Pending, shown)
	}
	return e, err
}
