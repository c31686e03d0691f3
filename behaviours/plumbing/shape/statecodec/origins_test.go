package statecodec_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

func TestAChangeThatLeavesAnUnknownFieldInDoubtIsRefused(t *testing.T) {
	const a, b = `{"SKU":"a","Qty":1,"Gift":"A"}`, `{"SKU":"b","Qty":1,"Gift":"B"}`
	for name, test := range map[string]struct {
		lines  string
		change func(*order)
	}{
		"replaced or renamed":       {a + "," + b, func(o *order) { o.Lines[0] = line{"c", 1} }},
		"moved, or added anew":      {a + "," + b, func(o *order) { o.Lines = append(o.Lines[1:], line{"a", 2}) }},
		"one of two equal removed":  {a + `,{"SKU":"a","Qty":1}`, func(o *order) { o.Lines = o.Lines[1:] }},
		"both raised, or a window":  {a + `,{"SKU":"a","Qty":2}`, func(o *order) { o.Lines[0].Qty++; o.Lines[1].Qty++ }},
		"the second raised as well": {`{"SKU":"a","Qty":0},` + a, func(o *order) { o.Lines[0].Qty++; o.Lines[1].Qty++ }},
	} {
		var o order
		kept, err := statecodec.Load(&o, []byte(`{"Lines":[`+test.lines+`]}`), nil)
		if err != nil {
			t.Fatal(err)
		}
		test.change(&o)
		record, err := kept.Record()
		if !errors.Is(err, statecodec.ErrLossy) || !strings.Contains(err.Error(), "order.Lines[") || !strings.Contains(err.Error(), `"Gift"`) {
			t.Errorf("%s: %s, %v", name, record, err)
		}
	}
}

// A traced element knows which one it is, and does not tell the codec.
type traced[T any] interface {
	*T
	trace() *int
	renew(serial, amount int)
	edit(amount int)
}

type (
	serial   struct{ n int }
	numbered struct {
		serial `json:"-"`
		Status string
		Qty    int
		ID     int
	}
	named struct {
		serial `json:"-"`
		Name   string
		Qty    int
	}
	namedLast struct {
		serial `json:"-"`
		Qty    int
		Name   string
	}
)

func (s *serial) trace() *int { return &s.n }

func (e *numbered) renew(n, amount int)  { *e = numbered{serial{n}, "new", amount, n} }
func (e *named) renew(n, amount int)     { *e = named{serial{n}, fmt.Sprint("name ", n), amount} }
func (e *namedLast) renew(n, amount int) { *e = namedLast{serial{n}, amount, fmt.Sprint("name ", n)} }

func (e *numbered) edit(amount int)  { e.Status, e.Qty = fmt.Sprint(amount), amount }
func (e *named) edit(amount int)     { e.Qty = amount }
func (e *namedLast) edit(amount int) { e.Qty = amount }

func TestNoElementGetsTheUnknownFieldsOfAnother(t *testing.T) {
	if refused := changeAtRandom[numbered](t, true); refused > 0 {
		t.Errorf("%d changes of elements with IDs were refused", refused)
	}
	if refused := changeAtRandom[named](t, true); refused > listSeeds/4 {
		t.Errorf("%d changes of elements with names were refused", refused)
	}
	changeAtRandom[namedLast](t, false)
}

const listSeeds = 500

// changeAtRandom gives each element its serial number as an unknown field, and makes up to three changes in one turn.
func changeAtRandom[T any, P traced[T]](t *testing.T, keepsAll bool) (refused int) {
	const size = 4
	for seed := range uint64(listSeeds) {
		random, serials := rand.New(rand.NewPCG(seed, 0)), 0
		renew := func() (element T) {
			serials++
			P(&element).renew(serials, random.IntN(3))
			return element
		}
		var stored []string
		for range size {
			known, _ := json.Marshal(renew())
			stored = append(stored, fmt.Sprintf(`%s,"Serial":%d}`, known[:len(known)-1], serials))
		}
		var list []T
		kept, err := statecodec.Load(&list, []byte("["+strings.Join(stored, ",")+"]"), nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range list {
			*P(&list[i]).trace() = i + 1
		}
		for range 1 + random.IntN(3) {
			switch i := random.IntN(len(list)); random.IntN(5) {
			case 0:
				P(&list[i]).edit(random.IntN(3))
			case 1:
				list[i] = renew()
			case 2:
				list = slices.Insert(list, i, renew())
			case 3:
				list = slices.Delete(list, i, i+1)
			default:
				list[0], list[i] = list[i], list[0]
			}
		}
		record, err := kept.Record()
		if errors.Is(err, statecodec.ErrLossy) {
			refused++
			continue
		}
		var written []struct{ Serial int }
		if err := errors.Join(err, json.Unmarshal(record, &written)); err != nil {
			t.Fatal(err)
		}
		for i, element := range written {
			own := *P(&list[i]).trace()
			isForeign := element.Serial != 0 && element.Serial != own
			isLost := element.Serial == 0 && own <= size
			if isForeign || (isLost && keepsAll) {
				t.Fatalf("seed %d: %s has become %s; element %d has the serial %d", seed, stored, record, i, own)
			}
		}
	}
	return refused
}
