package gendactest

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
)

func TestASwitchoverOutlastsAHandoverOfLeadership(t *testing.T) {
	withRestarter(t, "a1: {}, b1: {}, c1: {}", func(r restarter) {
		name := r.leader()[0]
		leads := func(p platform.Process) bool { return p.Name == name }
		leader, followers := r.Running()[slices.IndexFunc(r.Running(), leads)], slices.DeleteFunc(r.Running(), leads)
		via := followers[0]
		go func() { _ = leader.Group().TransferLeadership(context.Background(), followers[1].Name) }()
		for began := time.Now(); via.Group().View().Leader.Name != ""; time.Sleep(50 * time.Microsecond) {
			if time.Since(began) > time.Second {
				t.Error("the handover has left no moment without a leader")
				return
			}
		}
		if err := via.Switchover(context.Background(), "db"); err != nil {
			t.Error(err)
		}
	})
}
