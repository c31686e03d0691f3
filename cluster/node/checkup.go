package node

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

const (
	// checkupKind is the question how a member is.
	checkupKind = "checkup"
	// checkupWithin is how long all members together may take to answer it.
	checkupWithin = 2 * time.Second
)

// told is the answer. Ahead and Within are found by whoever asks.
type told struct {
	admin.Checkup
	Now time.Time `json:"now"`
}

// tellCheckup answers the question how this member is.
func (n *Node) tellCheckup(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	return json.Marshal(told{n.checkup(ctx), n.cfg.now()})
}

func (n *Node) checkup(ctx context.Context) admin.Checkup {
	c := admin.Checkup{
		Member: n.cfg.Name, Program: record.NewProgram(nil, false).Version, Spec: n.core.Specification().Number, Timing: n.core.Specification().Spec.Timing.OfLeases(),
		Alarms: n.core.Findings(), Certificate: n.certificateProblem(), LeaseMargin: n.telemetry.LeaseMargin(n.core.Group().Lease()),
		Memory: n.budgets(),
	}
	c.Alarms = slices.Concat(c.Alarms, n.restartAlarms(ctx), trustAlarms(n.remoting.Keys(), n.cfg.TrustNetwork))
	if n.cfg.DataDir != "" {
		c.DiskFree, c.DiskSize = room(n.cfg.DataDir)
	}
	ctx, cancel := context.WithTimeout(ctx, assembly.InspectTimeout)
	defer cancel()
	in, err := n.core.Group().Inspect(ctx)
	if err != nil {
		return c // it is too busy to say
	}
	c.AdvisedLease, c.TimingAdvice = assembly.AdviseTiming(n.core.Specification().Spec.Timing, in.Delays)
	for _, p := range in.Peers {
		if !p.Linked {
			c.Unlinked = append(c.Unlinked, p.Name)
		}
	}
	slices.Sort(c.Unlinked)
	return c
}

// Examine implements adminserver.Backend.
func (b backend) Examine(ctx context.Context, only []string) []admin.Checkup {
	n := b.Node
	ctx, cancel := context.WithTimeout(ctx, checkupWithin)
	defer cancel()
	asker, broken := n.asker()
	members := slices.DeleteFunc(n.core.Members(), func(m admin.Member) bool { return len(only) > 0 && !slices.Contains(only, m.Name) })
	all := make([]admin.Checkup, len(members))
	var asked sync.WaitGroup
	for i, m := range members {
		found, _ := n.core.Found().Find(m.Name)
		asked.Go(func() {
			switch {
			case m.Name == n.cfg.Name:
				all[i] = n.checkup(ctx)
			case broken != nil:
				all[i] = admin.Checkup{Member: m.Name, Err: broken.Error()}
			case found.Addr == "":
				all[i] = admin.Checkup{Member: m.Name, Err: "discovery knows no address of it"}
			default:
				all[i] = n.ask(ctx, asker, m.Name, found.Addr)
			}
		})
	}
	asked.Wait()
	return all
}

// ask asks one member. Its clock is compared with the middle of the time that this took.
func (n *Node) ask(ctx context.Context, asker *remoting.Asker, name, addr string) admin.Checkup {
	before, began := n.cfg.now(), time.Now()
	from, body, err := asker.Ask(ctx, addr, checkupKind, nil)
	half := time.Since(began) / 2
	var answer told
	switch {
	case err != nil:
	case from != name:
		err = fmt.Errorf("%s answers at %s", from, addr)
	default:
		err = json.Unmarshal(body, &answer)
	}
	if err != nil {
		return admin.Checkup{Member: name, Err: strings.TrimPrefix(err.Error(), "remoting: ")}
	}
	answer.Member, answer.Ahead, answer.Within = name, answer.Now.Sub(before.Add(half)), half
	return answer.Checkup
}
