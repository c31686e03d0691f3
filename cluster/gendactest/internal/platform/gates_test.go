package platform_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/program"
)

// ownScene is a row in which the code does nothing by itself.
const ownScene row = "own-scene"

type receipt struct{ ID string }

// mailsByMessage is a release that mails by a durable message. The former one mails in the call, or not at all.
func mailsByMessage(formerMails bool) way {
	return way{declare: func(c *code) release {
		mail := entity.OnMessage(func(_ *entity.Entity, _ *page, r receipt) error { return c.onEntityWrite(r.ID) })
		return entityRelease(pages(func(self *entity.Entity, id string) error {
			if c.revision == next {
				self.Send(self.Address(), receipt{id}, entity.After(time.Millisecond))
			} else if formerMails {
				return c.onEntityWrite(id)
			}
			return nil
		}, mail))
	}}
}

func TestMessagesThatWaitForAProviderRefuteNoRelease(t *testing.T) {
	long.Test(t)
	playCell(t, mailsByMessage(false), providerDown, rollout, func(c *cell) {
		c.act()
		stalled := c.rollOut(next, workers[:1])
		c.want(stalled == nil, "the release is held back: %v", stalled)
	})
}

func TestAServerThatWouldNotLeadIsTriedAsTheLeader(t *testing.T) {
	long.Test(t)
	playCell(t, way{declare: callbacksRelease, onServers: true}, neverReplies, rollout, func(c *cell) {
		c.want(c.rollOut(next, servers[2:]) != nil, "a mute leader has passed")
		c.rollBack()
	})
}

func TestAVoterInACrashLoopHasAnAlarmThoughItAlwaysAnswers(t *testing.T) {
	long.Test(t)
	playCell(t, way{declare: replicatedRelease, onServers: true}, idle, steady, func(c *cell) {
		c.act()
		for round := range 12 {
			c.Kill(servers[2])
			c.start(servers[2], former)
			time.Sleep(4 * time.Second)
			c.want(round < 6 || len(c.alarms()) > 0, "no alarm names the group after %d crashes", round+1)
		}
	})
}

func TestNoVoterMayStopBesideOneThatDiesWhenItCatchesUp(t *testing.T) {
	long.Test(t)
	playCell(t, way{declare: replicatedRelease, onServers: true}, endsProcess, rollout, func(c *cell) {
		c.act()
		c.stop(servers[2])
		for round := range 20 {
			time.Sleep(time.Second + time.Duration(round)*10*time.Millisecond)
			c.start(servers[2], next)
			for _, runs := c.process(servers[2]); runs && !c.t.Failed(); _, runs = c.process(servers[2]) {
				first, _ := c.process(servers[0])
				c.want(len(first.Groups.Survey(context.Background()).Losses(servers[1])) > 0, "the group would let %s stop", servers[1])
				time.Sleep(10 * time.Millisecond)
			}
		}
		c.rollBack()
	})
}

func TestAHotfixPassesWhileItsProviderIsDown(t *testing.T) {
	long.Test(t)
	playCell(t, mailsByMessage(true), providerDown, rollout, func(c *cell) {
		c.act()
		c.pass(20 * time.Second)
		c.inRollout()
		c.want(c.await(alarmWithin, func() bool { return len(c.alarms()) > 0 }), "the waiting messages have no alarm")
	})
}

// addsAKind is a release whose pages send each entry to a new group.
func addsAKind(isOutside bool) way {
	return way{declare: func(c *code) release {
		kinds := []*entity.Kind{pages(func(self *entity.Entity, id string) error {
			if c.revision == next {
				self.Send(entity.Address{Group: "receipts", Key: self.Key()}, receipt{id})
				c.cell.shared.Store(receipt{id}, true)
			}
			return nil
		})}
		if c.revision == next {
			kinds = append(kinds, entity.Of("receipts", entity.OnMessage(func(_ *entity.Entity, p *page, r receipt) error {
				p.IDs = append(p.IDs, r.ID)
				return nil
			}), entity.OnCall(func(_ *entity.Entity, p *page, _ pageEntry) (page, error) { return *p, nil })))
		}
		for _, k := range kinds {
			if isOutside {
				database, _ := c.cell.shared.LoadOrStore("database", storetest.NewMemory())
				k.Config.Store = database.(entity.Store)
			}
		}
		return entityRelease(kinds...)
	}}
}

func TestAReleaseAddsAKindAndSendsToIt(t *testing.T) {
	long.Test(t)
	playCell(t, addsAKind(false), ownScene, rollout, func(c *cell) {
		stalled := c.rollOut(next, rolloutOrder)
		c.want(stalled == nil && c.lastError() == nil, "it is held back: %v", stalled)
		var sent []string
		for r := range c.shared.Range {
			sent = append(sent, r.(receipt).ID)
		}
		c.pass(20 * time.Second)
		got, err := readPages(context.Background(), c.Running()[0], "receipts")
		c.want(len(sent) > 0 && !slices.ContainsFunc(sent, func(id string) bool { return got[id] != 1 }), "sent %v, and received %v: %v", sent, got, err)
	})
	playCell(t, addsAKind(true), ownScene, rollout, func(c *cell) {
		stalled := c.rollOut(next, rolloutOrder)
		c.want(stalled != nil && strings.Contains(fmt.Sprint(c.alarms()), "apply the specification"), "no alarm says what to do first: %v", stalled)
		p, _ := c.process(servers[0])
		_, err := p.Control().Apply(context.Background(), c.configure(p.Name, next).Spec, admin.ApplyOptions{})
		c.want(err == nil, "apply: %v", err)
		c.want(c.await(gatePatience, func() bool { return c.proven(p.Name) == nil }), "the trial is not repeated")
		stalled = c.rollOut(next, rolloutOrder)
		c.want(stalled == nil, "the advice has not helped: %v", stalled)
	})
}

var workersPair = way{declare: func(c *code) release {
	return actorRelease(group, program.Program{Groups: []program.Group{program.Pair(group, ledgerServerProps(c)).On("worker")}})
}}

func TestAnOperatorOverrulesTheGatesAndReturnsWithoutATrial(t *testing.T) {
	long.Test(t)
	playCell(t, workersPair, neverReplies, rollout, func(c *cell) {
		approve := func(r revision, lasts time.Duration) error {
			c.want(c.Running()[0].Control().Approve(context.Background(), string(r), lasts) == nil, "no approval")
			c.pass(3 * time.Second)
			return c.proven(workers[0])
		}
		c.want(c.rollOut(next, workers) != nil, "it has passed")
		c.want(approve("v3", time.Hour) != nil && approve(next, 0) != nil, "another approval, or one that is over, has counted")
		c.want(approve(next, time.Hour) == nil, "the approval has not counted")
		stalled := c.rollOut(next, workers)
		c.want(stalled == nil, "it is held back: %v", stalled)

		c.stop(workers[0])
		c.start(workers[0], former)
		c.want(c.await(8*time.Second, func() bool { return c.proven(workers[0]) == nil }), "the return has a trial")
		c.rollBack()
	})
}

func TestAFixInheritsNoFailureFromItsName(t *testing.T) {
	long.Test(t)
	playCell(t, workersPair, cannotStart, rollout, func(c *cell) {
		c.stop(workers[0])
		c.start(workers[0], next)
		c.want(c.await(gatePatience, func() bool { return strings.Contains(fmt.Sprint(c.alarms()), "trial-failed") }), "the trial has not failed")
		c.Kill(workers[0])
		c.installed[workers[0]] = "v3"
		c.want(c.await(gatePatience, func() bool {
			p, runs := c.process(workers[0])
			c.want(!runs || !strings.Contains(fmt.Sprint(alarmsOn(p)), "v3 has failed"), "the fix is blamed")
			return c.proven(workers[0]) == nil
		}), "the fix is not proven")
	})
}

func TestAnAddedWorkerOfTheFormerRevisionGetsNoUnitOfTheNext(t *testing.T) {
	long.Test(t)
	migrating := way{declare: func(c *code) release {
		k := pages(func(*entity.Entity, string) error { return nil })
		if c.revision == next {
			k.Migrations = []entity.Migration{entity.Migrate(func(old *struct{ IDs []string }) (*page, error) { return &page{old.IDs}, nil })}
		}
		r := entityRelease(k)
		r.adjust = nil
		return r
	}}
	playCell(t, migrating, ownScene, rollout, func(c *cell) {
		stalled := c.rollOut(next, rolloutOrder[:5])
		c.pass(window)
		c.start("worker4", former)
		c.pass(time.Minute)
		c.want(stalled == nil && c.lastError() == nil, "stalled: %v", stalled)
	})
}

func TestAWorkerWhoseLeaderCallsFailIsNotProven(t *testing.T) {
	long.Test(t)
	tooLarge := make([]byte, 32<<20)
	mistaken := way{declare: func(c *code) release {
		if c.revision == former {
			return replicatedRelease(c)
		}
		r, other := replicatedRelease(c), genleader.Of(group, nil)
		r.write = func(ctx context.Context, from platform.Process, _ string) error {
			_, err := other.Call(ctx, from.System, tooLarge)
			return err
		}
		return r
	}}
	playCell(t, mistaken, ownScene, rollout, func(c *cell) {
		stalled := c.rollOut(next, workers)
		c.want(c.installed[workers[1]] == former && strings.Contains(fmt.Sprint(c.alarms()), "trial-failed"), "the first worker has passed: %v", stalled)
		c.rollBack()
	})
}

// replaceFirstWorker waits for the trial of the first worker, which had the ledger until it stopped, or had not.
func (c *cell) replaceFirstWorker(hadLedger bool) (stalled error) {
	c.act()
	c.pass(15 * time.Second)
	at := slices.IndexFunc(workers, func(name string) bool { return (activeOf(c, ledgerUnit) == name) == hadLedger })
	return c.rollOut(next, workers[at:at+1])
}

// timerPanics is a pair that no call crashes.
var timerPanics = way{declare: func(c *code) release {
	return actorRelease(group, program.Program{Groups: []program.Group{
		program.Pair(group, func() app.App { return timerApp{ledgerApp{code: &code{cell: &cell{}}}, c} }).On("worker"),
	}})
}}

type timerApp struct {
	ledgerApp
	timer *code
}

func (a timerApp) Start(role *app.Context, _ app.Start) error {
	go func() {
		for role.Active() {
			select {
			case <-role.Done():
			case <-time.After(7100 * time.Millisecond):
				if a.timer.does(panicsSometimes) {
					role.Fail(errors.New("the timer has failed"))
				}
			}
		}
	}()
	return nil
}

func TestAReleasePassesThatCrashesAsItsPredecessorDoes(t *testing.T) {
	long.Test(t)
	for name, w := range map[string]way{"in a call": workersPair, "on a timer": timerPanics} {
		for _, hadLedger := range []bool{false, true} { // with the ledger, the evidence of the former revision's crashes stops too
			t.Run(fmt.Sprint(name, "/", hadLedger), func(t *testing.T) {
				playCell(t, w, panicsSometimes, steady, func(c *cell) { // in a steady cell, both revisions do what the row says
					stalled := c.replaceFirstWorker(hadLedger)
					c.want(stalled == nil && time.Since(c.began) < 90*time.Second, "the release is held back: %v", stalled)
				})
			})
		}
	}
}

func TestCrashesThatNoCallCausesRefuteARelease(t *testing.T) {
	long.Test(t)
	playCell(t, timerPanics, panicsSometimes, rollout, func(c *cell) {
		stalled := c.replaceFirstWorker(false)
		c.want(strings.Contains(fmt.Sprint(stalled), "keeps crashing: the timer has failed"), "the gate says: %v", stalled)
		c.rollBack()
	})
}

func TestAnActorThatAnswersNoFutureFailsItsTrial(t *testing.T) {
	long.Test(t)
	playCell(t, futures, neverReplies, rollout, (*cell).inRollout)
}
