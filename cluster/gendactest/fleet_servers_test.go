package gendactest

import (
	"errors"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
)

const served = slowTiming + `
cluster: shop
member_types: {server: {open: true, votes: true, forget_after: 6s}, worker: {open: true, max: 3}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till]}]
`

func TestServersKeepTheirSeats(t *testing.T) {
	long.Test(t)
	seated := Invariant("seats", func(c *Cluster) error {
		if leader := c.run.leader(); c.run.opened > 0 && leader != nil && len(leader.view().Voters) != 3 {
			return errors.New("a server has lost its vote")
		}
		return nil
	})
	for _, script := range []string{
		"1s leave server1 for 25s",
		"1s isolate server2 for 25s",
		"1s leave server1 for 12s\n4s leave server2 for 9s\n7s leave server3 for 25s",
		"1s kill worker1 for 25s\n1s kill worker2 for 25s\n1s kill worker3 for 25s",
	} {
		passes(t, served, script, Operations(), seated, led(20*time.Second, 25*time.Second), voting("server1 server2 server3"))
	}
}

func TestALostServerIsReplacedUnderAnotherName(t *testing.T) {
	passes(t, served, "1s join joined3\n10s vanish server1", Operations(), voting("joined3 server2 server3"))
}
