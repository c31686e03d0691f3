package node

import (
	"context"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/operate/recorder"
)

func (n *Node) startTelemetry() error {
	return n.telemetry.Start(recorder.Sources{
		Group: n.core.Group(), Dict: n.core.OwnDict(), Records: n.core.Records(), Roles: n.core.Roles(), Specification: n.core.Specification,
		Links: n.remoting.Stats, Discovery: n.core.Found, Certificates: n.keyrings(), Clock: n.clockOf, Published: n.balancers.err,
		Severity: assembly.Severity, Alarms: n.core.CountAlarms, MemberAlarms: n.memberAlarms,
		SchedulerDelay: process.GateOf(n.system).Delay, SkippedCalls: process.Outcomes(n.system).Skipped, Waiting: process.QuotaOf(n.system),
		Entities:        func() []entityhost.GroupStats { return entityhost.Stats(n.system) },
		ObserveEntities: func(o entityhost.Observer) func() { return entityhost.Observe(n.system, o) },
	})
}

func (n *Node) memberAlarms() (alarms []recorder.Alarm) {
	for _, a := range n.core.MemberAlarms() {
		group, _, _ := strings.Cut(a.Unit, "/")
		alarms = append(alarms, recorder.Alarm{Group: group, Name: a.Name, Severity: a.Severity})
	}
	return alarms
}

func (n *Node) clockOf(ctx context.Context, name string) (ahead, within time.Duration, ok bool) {
	found, known := n.core.Found().Find(name)
	asker, err := n.asker()
	if !known || err != nil {
		return 0, 0, false
	}
	answer := n.ask(ctx, asker, name, found.Addr)
	return answer.Ahead, answer.Within, answer.Err == ""
}
