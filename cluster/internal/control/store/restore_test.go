package store

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestRestoreEndsAMoveAndStoresAGivenSpecification(t *testing.T) {
	records := map[string][]byte{
		orderKeys + "g": []byte(`{"unit":"g","epoch":3,"active":{"member":"b1/7","epoch":3,"kind":"normal"},"quiesce":true,"target":"a1/1","standby":["a1/1"]}`),
		wishKey(4):      []byte(`{"id":4,"what":"move","unit":"g","member":"a1","state":"open"}`),
		wishCounter:     []byte("4"), epochsKey: []byte("9"), leavingKeys + "a1/1": []byte(`"a1/1"`),
	}
	records[reportKeys+"b1/7/g/disk"] = []byte(`{"phase":"stopping","epoch":3,"stop_failed":true}`)
	records[reportKeys+"b1/7/g/web"] = []byte(`{"phase":"running","epoch":3}`)
	if _, _, err := Restore(records, nil, "why", time.Time{}); err == nil {
		t.Error("restored without a specification")
	}
	for _, c := range []struct {
		addr    string
		version uint64
	}{{"old:1", 1}, {"old:1", 1}, {"new:1", 2}} {
		s, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {addr: '" + c.addr + "'}}"))
		if err != nil {
			t.Fatal(err)
		}
		latest, epoch, err := Restore(records, s, "why", time.Time{})
		if err != nil || epoch != 9 || latest.Number != c.version || latest.Spec.Members["a1"].Addr != c.addr {
			t.Fatalf("%+v: %v, epoch %d, %v", c, latest, epoch, err)
		}
	}
	c, err := Read(records)
	if err != nil {
		t.Fatal(err)
	}
	if o := c.Orders[0]; o.Active != nil || o.Previous.Member.Name != "b1" || o.Quiesce || o.Target.Name != "" || len(o.Standby)+len(c.Leaving) > 0 {
		t.Errorf("order %s, leaving %v", encode(o.Order), c.Leaving)
	}
	if len(c.Reports) != 1 || !c.Reports[0].StopFailed {
		t.Errorf("reports %s, want only the failed stop", encode(c.Reports))
	}
	if move, pause := c.Wishes[0], c.Wishes[1]; move.Holds() || pause.ID != 5 || pause.What != model.Pause || !pause.Holds() {
		t.Errorf("wishes %+v", c.Wishes)
	}
}
