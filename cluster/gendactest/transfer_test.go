package gendactest

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"
)

// TestATransferOfLeadershipRestartsNothing: an instance that stops or starts changes its report.
func TestATransferOfLeadershipRestartsNothing(t *testing.T) {
	const text = "cluster: c\nmembers: {m1: {}, m2: {}, m3: {}, m4: {}, m5: {}}\napplications: {till: {}}\ngroups: [{name: till, copies: 14, standby: 1, run: [till]}]"
	transfers := 0
	passes(t, text, "", Latency(5*time.Millisecond), atRest(func(c *Cluster) error {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		time.Sleep(time.Second)
		members := c.Members()
		dict := members[0].Dict()
		before := dict.View().ToList("gendac/report/")
		for ; transfers < 20; transfers++ {
			to := members[transfers%len(members)]
			if err := to.core.Group().TransferLeadership(ctx, to.Name()); err != nil {
				return err
			}
			time.Sleep(time.Second)
			if after := dict.View().ToList("gendac/report/"); len(after) != 28 || !reflect.DeepEqual(before, after) {
				return fmt.Errorf("the reports have changed at transfer %d", transfers+1)
			}
		}
		return nil
	}))
	if transfers == 0 {
		t.Error("leadership was never transferred")
	}
}
