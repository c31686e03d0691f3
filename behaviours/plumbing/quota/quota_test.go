package quota

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"
)

func TestAFloodedQueueLeavesRoomForOthers(t *testing.T) {
	b := &Budget{}
	b.SetLimit(1 << 20)
	for _, want := range []int64{768 << 10, 192 << 10, 48 << 10, 12 << 10, 8 << 10, 8 << 10} {
		a := &Account{Budget: b}
		for a.HasRoom() {
			a.Charge(1 << 10)
		}
		if got := a.bytes.Load(); got != want {
			t.Errorf("a queue has got %d bytes, and not %d", got, want)
		}
	}
	late := &Account{Budget: b}
	for late.HasReserve() {
		late.Charge(1 << 10)
	}
	if b.Bytes() != 2<<20 {
		t.Errorf("the reserve ends at %d bytes", b.Bytes())
	}
}

func TestWhatHasLeftAnotherQueueUnnoticedTakesNoRoom(t *testing.T) {
	b := &Budget{}
	b.SetLimit(1 << 20)
	idle, busy := &Account{Budget: b}, &Account{Budget: b}
	idle.Recount = func() { idle.Release(idle.bytes.Load()) }
	idle.Charge(768 << 10)
	busy.Charge(512 << 10)
	if !busy.HasRoom() {
		t.Error("the busy queue has no room")
	}
}

func TestAnOverflowIsRememberedForAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := &Account{Budget: &Budget{}, Instance: "till/app"}
		began := a.CountRefusal().Since
		time.Sleep(59 * time.Second)
		a.CountRefusal()
		time.Sleep(59 * time.Second)
		if all := a.Budget.Overflows(); len(all) != 1 || all[0].Refused != 2 || !all[0].Since.Equal(began) {
			t.Errorf("within the minute: %+v", all)
		}
		time.Sleep(time.Second)
		if all := a.Budget.Overflows(); len(all) != 0 || a.Budget.Refused() != 2 {
			t.Errorf("after it: %+v, of %d", all, a.Budget.Refused())
		}
	})
}

func TestTheSizeOfAMessage(t *testing.T) {
	type job struct{ data []byte }
	type shared struct {
		sync.Mutex
		data []byte
	}
	data := make([]byte, 100_000)
	circle := []any{nil}
	circle[0] = circle
	for name, c := range map[string]struct {
		msg  any
		want int64
	}{
		"nil":                 {nil, 0},
		"a nil pointer":       {(*job)(nil), 0},
		"a nil protobuf":      {(*wrapperspb.BytesValue)(nil), 0},
		"protobuf":            {wrapperspb.Bytes(data), 100_000},
		"protobuf in a field": {struct{ m any }{wrapperspb.Bytes(data)}, 100_000},
		"bytes":               {data, 100_000},
		"a string":            {strings.Repeat("x", 100_000), 100_000},
		"an array":            {[100_000]byte{}, 100_000},
		"a struct":            {job{data}, 100_000},
		"a pointer":           {&job{data}, 100_000},
		"a slice of structs":  {[]job{{data}, {data}}, 200_000},
		"a further pointer":   {struct{ j *job }{&job{data}}, 0},
		"beside a mutex":      {&shared{data: data}, 0},
		"a circle":            {circle, 0},
	} {
		if got := SizeOf(c.msg); got < c.want+overhead || got > c.want+6000 {
			t.Errorf("%s: %d bytes", name, got)
		}
	}
}
