package gendactest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/spec"
)

// The second release adds a field to the request.
type (
	secondPayment struct {
		entity.Returns[secondReceipt]
		Note  string
		Cents int64
	}
	secondReceipt struct{ Total int64 }
	secondPurse   struct {
		genserver.Defaults
		total int64
	}
)

func init() {
	entity.Register[secondPayment]("release.payment")
	entity.Register[secondReceipt]("release.receipt")
}

func (p *secondPurse) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&p.total) }

func (p *secondPurse) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	p.total += req.(secondPayment).Cents
	return req.(secondPayment).Reply(secondReceipt{p.total})
}

func TestAPaymentIsRepeatedByAnotherRelease(t *testing.T) {
	what, err := spec.Parse([]byte(`{cluster: shop, members: {m1: {}, m2: {}, m3: {}}, applications: {purse: {}}, groups: [{name: purses, copies: 3, run: [purse]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	first, pay := gendactest.FirstRelease()
	second := app.Registry{"purse": entity.OfProps("", genserver.Props(func() genserver.Server { return &secondPurse{} }), entity.Config{}).App()}
	write := func(ctx context.Context, m *gendactest.Member, id string) error {
		_, err := pay(ctx, entity.In("purses", m.Active), id)
		if errors.Is(err, entity.ErrCrashed) {
			t.Error(err)
		}
		return err
	}
	repeated := 0
	read := func(ctx context.Context, m *gendactest.Member, id string) (bool, error) {
		purses := entity.In("purses", m.Active)
		if _, err := entity.AskOnce(ctx, purses, id, id, secondPayment{Cents: 5, Note: "other"}); !errors.Is(err, entity.ErrReusedID) {
			t.Errorf("another request: %v", err)
		}
		receipt, err := entity.AskOnce(ctx, purses, id, id, secondPayment{Cents: 5})
		repeated++
		return receipt.Total == 5, err
	}
	gendactest.Run(t, what, first, gendactest.Upgrade(second), gendactest.Seeds(1), gendactest.Within(10*time.Second), gendactest.Writes(write, read))
	if repeated < 10 {
		t.Errorf("only %d payments were repeated", repeated)
	}
}
