package reach

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

const (
	lookEvery      = time.Second
	askWithin      = 2 * time.Second
	askedAtOnce    = 16
	complaintLasts = 20 * time.Second
	maxComplaints  = 64
)

// A Cluster is what a Voter needs of its member.
type Cluster struct {
	Self     string
	Group    *genleader.Group
	Members  func() []record.MemberStatus // as the leader has stored them
	MayLead  func(name string) bool
	IsLinked func(name string) bool
	// Ask asks a member, on a new connection, whether it has a leader.
	Ask    func(ctx context.Context, name string) (isLed bool, err error)
	Now    func() time.Time // the wall clock
	Logger *slog.Logger
}

// A Voter looks for stranded processes while its member votes and follows. The zero value is ready, and is for any goroutine.
type Voter struct {
	mu         sync.Mutex
	complaints map[model.Member]complaint
	finding    finding
}

// A finding is that processes are stranded.
type finding struct {
	began time.Time
	alarm admin.Alarm
}

// Complain records that a process has had no answer from the leader of a term.
func (v *Voter) Complain(who model.Member, term uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.complaints == nil {
		v.complaints = map[model.Member]complaint{}
	}
	if was, known := v.complaints[who]; known || len(v.complaints) < maxComplaints {
		v.complaints[who] = was.repeated(term, time.Now())
	}
}

// Alarms has one alarm while processes stay stranded.
func (v *Voter) Alarms() []admin.Alarm {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.finding.began.IsZero() || time.Since(v.finding.began) < Patience {
		return nil
	}
	return []admin.Alarm{v.finding.alarm}
}

// Run returns when ctx ends.
func (v *Voter) Run(ctx context.Context, c Cluster) {
	var (
		rescuer Rescuer
		step    Step
		skipped int // absent members before the first that is asked
	)
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		view := c.Group.View()
		facts, up := v.look(ctx, c, view, skipped)
		v.report(c, view.Leader.Name, namesOf(facts.Stranded))
		rescuer, step = rescuer.Judge(facts)
		switch {
		case step == Rest:
			skipped += askedAtOnce
		case step == TakeLead && c.allAnswer(ctx, up) && c.Group.View().Term == view.Term:
			rescuer = rescuer.Attempted(facts, c.takeLead(ctx, describe(c.Self, view.Leader.Name, namesOf(facts.Stranded))))
		}
	}
}

// look also returns the other members that are up.
func (v *Voter) look(ctx context.Context, c Cluster, view genleader.View, skipped int) (f Facts, up []model.Member) {
	f = Facts{Now: time.Now(), Term: view.Term}
	votes := func(name string) bool {
		return slices.ContainsFunc(view.Voters, func(m genleader.Member) bool { return m.Name == name })
	}
	if !votes(c.Self) {
		return f, nil
	}
	var linked []model.Member
	for _, m := range c.Members() {
		switch name := m.Member.Name; {
		case name == c.Self:
		case m.State == model.Up:
			up = append(up, m.Member)
		case !votes(name):
			f.Absent = append(f.Absent, m.Member)
			if m.State != model.Left && c.IsLinked(name) && !slices.Contains(view.Stalled, name) {
				linked = append(linked, m.Member)
			}
		}
	}
	isServed := func(who model.Member) bool {
		return votes(who.Name) || slices.ContainsFunc(up, func(m model.Member) bool { return m.Name == who.Name })
	}
	for who, said := range v.currentComplaints(isServed) {
		f.Absent = append(f.Absent, who)
		canBeAsked := slices.ContainsFunc(linked, func(m model.Member) bool { return m.Name == who.Name })
		if said.showsCut(view.Term, canBeAsked) && view.Phase == genleader.Following {
			f.Stranded = append(f.Stranded, who)
		}
	}
	linked = slices.DeleteFunc(linked, isServed) // former processes of a name
	if len(linked) > 0 && view.Phase == genleader.Following {
		first := skipped % len(linked)
		leaderless, _ := c.ask(ctx, slices.Concat(linked[first:], linked[:first])[:min(len(linked), askedAtOnce)])
		f.Stranded = append(f.Stranded, leaderless...)
	}
	if len(f.Stranded) > 0 {
		heirs := slices.DeleteFunc(slices.Clone(view.Voters), func(m genleader.Member) bool { return m.Name == view.Leader.Name || !c.MayLead(m.Name) })
		f.Rank = slices.IndexFunc(heirs, func(m genleader.Member) bool { return m.Name == c.Self })
		f.IsLinked = !slices.ContainsFunc(up, func(m model.Member) bool { return !c.IsLinked(m.Name) })
	}
	return f, up
}

// currentComplaints returns the complaints that still count, and drops the others.
func (v *Voter) currentComplaints(isServed func(model.Member) bool) map[model.Member]complaint {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.complaints, func(who model.Member, c complaint) bool { return time.Since(c.at) >= complaintLasts || isServed(who) })
	return maps.Clone(v.complaints)
}

func (v *Voter) report(c Cluster, leader string, stranded []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(stranded) == 0 {
		v.finding = finding{}
		return
	}
	if v.finding.began.IsZero() {
		v.finding = finding{time.Now(), admin.Alarm{Since: c.Now()}}
	}
	v.finding.alarm = alarmOf(describe(c.Self, leader, stranded), v.finding.alarm.Since)
}

func describe(self, leader string, stranded []string) string {
	return fmt.Sprintf("%s can reach %s, but not the leader %s", nameSome(stranded), self, leader)
}

func namesOf(members []model.Member) (names []string) {
	for _, m := range members {
		names = append(names, m.Name)
	}
	return names
}

// ask returns those of the members that say that they have no leader, and how many have answered.
func (c Cluster) ask(ctx context.Context, members []model.Member) (leaderless []model.Member, answered int) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	isLed, errs := make([]bool, len(members)), make([]error, len(members))
	var asked sync.WaitGroup
	for i, m := range members {
		asked.Go(func() { isLed[i], errs[i] = c.Ask(ctx, m.Name) })
	}
	asked.Wait()
	for i, m := range members {
		if errs[i] != nil {
			continue
		}
		answered++
		if !isLed[i] {
			leaderless = append(leaderless, m)
		}
	}
	return leaderless, answered
}

// allAnswer is needed because a link whose packets are dropped stays up for longer than Patience.
func (c Cluster) allAnswer(ctx context.Context, members []model.Member) bool {
	for some := range slices.Chunk(members, askedAtOnce) {
		if _, answered := c.ask(ctx, some); answered < len(some) {
			return false
		}
	}
	return true
}

// takeLead reports whether this member leads. As after an operator's transfer, it does not hand the lead back by rank.
func (c Cluster) takeLead(ctx context.Context, reason string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*c.Group.CurrentTiming().Election)
	defer cancel()
	c.Logger.Warn("this member asks for the lead", slog.String("reason", reason))
	err := c.Group.TransferLeadership(ctx, c.Self)
	if err != nil {
		c.Logger.Warn("the lead was not handed over", slog.Any("err", err))
	}
	return err == nil
}
