// Otp shows the example of OTP's documentation of distributed applications: billing belongs on cp1, else on cp2 or cp3. When cp1 is
// lost it has a second to come back. When it returns later, it takes billing over. At last an operator bars it from billing.
//
//	go run ./examples/otp
//
// Its script needs named members, which it starts with node.Start. In a program of your own, prefer package program.
package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/examples/internal/stage"
)

const cluster = `
cluster: otp
members: {desk: {witness: true}, cp1: {}, cp2: {}, cp3: {}}
applications: {billing: {failover: fast}}
groups:
  - {name: billing, on: [cp1, [cp2, cp3]], run: [billing], failover_delay: 1s}
`

const unit = "billing"

func main() {
	stage.Main(stage.Play{Name: "otp", Spec: cluster, Every: time.Millisecond, Tell: tell})
}

func tell(s *stage.Stage) error {
	s.Say("cp1, cp2 and cp3 start; billing belongs on cp1")
	if _, err := runs(s, "cp1", ""); err != nil { // normal, or a takeover if the others were there long before it
		return err
	}

	s.Kill("cp1")
	s.Say("kill -9 cp1: it has a second to come back")
	next, err := runs(s, "cp", "failover(cp1)")
	if err != nil {
		return err
	}

	if err := s.Start("cp1"); err != nil {
		return err
	}
	s.Say("cp1 starts again")
	if _, err := runs(s, "cp1", "takeover("+next+")"); err != nil {
		return err
	}

	s.Say("an operator bars cp1 from billing")
	ask := s.Node.Control()
	bar, err := ask.Ask(s.Context(), model.Wish{What: model.Bar, Unit: model.Unit{Group: unit}, Member: "cp1", By: "ann", Why: "slow disk"})
	if err != nil {
		return err
	}
	if _, err := runs(s, "cp", "takeover(cp1)"); err != nil {
		return err
	}
	if bar, err = ask.Await(s.Context(), bar.ID); err != nil {
		return err
	}
	s.Say("the bar is %v; the operator takes it back", bar.State)
	if err := ask.Withdraw(s.Context(), bar.ID, "ann"); err != nil {
		return err
	}
	_, err = runs(s, "cp1", "takeover(cp")
	return err
}

// runs waits until billing runs on a member whose name begins so, for a reason that begins so, and tells how long nobody acted.
func runs(s *stage.Stage, member, start string) (string, error) {
	var now stage.Acting
	err := s.Await(func() string {
		now = s.Acting()[unit]
		return missing(now, member, start)
	})
	if err != nil {
		return "", err
	}
	outage := ""
	if now.Outage > 0 {
		outage = fmt.Sprintf(", after %.1f ms", float64(now.Outage.Microseconds())/1000)
	}
	s.Say("billing runs on %s: %s%s", now.Member, now.Start, outage)
	return now.Member, nil
}

func missing(now stage.Acting, member, start string) string {
	if strings.HasPrefix(now.Member, member) && strings.HasPrefix(now.Start, start) {
		return ""
	}
	return fmt.Sprintf("billing does not run on %s with %s, but on %q with %q", member, start, now.Member, now.Start)
}
