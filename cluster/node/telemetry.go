package node

import (
	"cmp"
	"context"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/leader"
	"github.com/gendac/gendac/cluster/planner"
	"github.com/gendac/gendac/cluster/remoting"
	"github.com/gendac/gendac/cluster/telemetry"
)

func (n *Node) startTelemetry() error {
	return n.telemetry.Start(telemetry.Sources{
		Group: n.group, Dict: n.dict, Records: n.records, Roles: n.roles, Specification: n.Specification,
		Links: n.remoting.Stats, Discovery: n.found.Load, Certificates: n.keyrings(), Clock: n.clockOf, Published: n.balancers.err,
		Severity: func(alarm string) string { return cmp.Or(advice[alarm].severity, admin.Warning) },
		Alarms: func(ctx context.Context) (map[planner.AlarmKind]int, error) {
			return leader.CountAlarms(ctx, n.system, n.leaderPID.Load())
		},
	})
}

func (n *Node) clockOf(ctx context.Context, name string) (ahead, within time.Duration, ok bool) {
	found, known := n.found.Load().Find(name)
	asker, err := remoting.NewAsker(remoting.Config{Name: n.cfg.Name, Cluster: n.cfg.Spec.Cluster, TLS: n.cfg.TLS})
	if !known || err != nil {
		return 0, 0, false
	}
	answer := n.ask(ctx, asker, name, found.Addr)
	return answer.Ahead, answer.Within, answer.Err == ""
}
