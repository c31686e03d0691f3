package main

import (
	"context"
	"errors"
	"testing"

	pb "google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/cluster/gendactest"
)

func TestNoChargeIsLost(t *testing.T) {
	write := func(ctx context.Context, m *gendactest.Member, call string) error { return charge(ctx, m.Active, call) }
	read := func(_ context.Context, m *gendactest.Member, call string) (bool, error) {
		_, isCharged := m.Dict().Find("charges/" + call)
		return isCharged, nil
	}
	gendactest.RunProgram(t, exchange, gendactest.Seeds(2), gendactest.Writes(write, read),
		gendactest.Members("server,bill", 2), gendactest.Members("server,route-a", 1), gendactest.Members("route-b", 1), gendactest.Members("worker", 0))
}

func charge(ctx context.Context, find func(string) (*active.Target, error), call string) error {
	billing, err := find("billing")
	if err != nil {
		return err
	}
	if charged, err := active.Call[*pb.BoolValue](ctx, billing, pb.String(call)); !charged.GetValue() {
		return errors.Join(errors.New("not charged"), err)
	}
	return nil
}
