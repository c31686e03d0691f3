package gendactest

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

type (
	plainJob struct{ Name, Status string }
	notedJob struct{ Name, Status, Note string }
)

// In both releases of the group "jobs", a request adds a job, or sets the status of the first one. The reply has all jobs.
var (
	plainJobs = replicated.Of("jobs", func(jobs *[]plainJob, r plainJob) (string, error) {
		if r.Name != "" {
			*jobs = append(*jobs, r)
		} else if r.Status != "" {
			(*jobs)[0].Status = r.Status
		}
		return fmt.Sprint(*jobs), nil
	})
	notedJobs = replicated.Of("jobs", func(jobs *[]notedJob, r notedJob) (string, error) {
		if r.Name != "" {
			*jobs = append(*jobs, r)
		} else if r.Status != "" {
			(*jobs)[0].Status = r.Status
		}
		return fmt.Sprint(*jobs), nil
	})
)

// jobsAfter sends a request from the worker, and waits until its digest is in the log.
func (s scene) jobsAfter(request notedJob) string {
	defer time.Sleep(time.Second)
	return fmt.Sprint(notedJobs.Call(s.ctx, s.named("worker1").System(), request))
}

// rollOut gives the servers a release one by one, each in order.
func (s scene) rollOut(release genleader.Declaration) {
	s.t.Helper()
	for _, name := range threeServers {
		s.restart((*Member).leave, release, name)
		s.serversAreReady()
	}
}

func (s scene) backUpJobs(member string, fromLeader bool) error {
	image, _, err := s.named(member).core.Groups.Backup(s.ctx, "jobs", fromLeader)
	if err == nil {
		_, err = image.WriteTo(io.Discard)
	}
	return err
}

func TestAnEditedElementKeepsAFieldThroughARollback(t *testing.T) {
	for name, givesUp := range map[string]bool{"the field returns": false, "the field is given up": true} {
		t.Run(name, func(t *testing.T) {
			inScene(t, serversAndOne, func(s scene) {
				s.wants(s.jobsAfter(notedJob{"a", "new", "urgent"}), "[{a new urgent}]")
				s.rollOut(plainJobs)
				s.wants(s.jobsAfter(notedJob{Status: "done"}), "[{a done}]")
				s.rollOut(plainJobs)
				worker := s.named("worker1")
				s.is(notedJobs.Read(s.ctx, worker.System(), func(jobs *[]notedJob) { s.wants(*jobs, "[{a done }]") }), nil)
				s.wants(s.backUpJobs("server1", false), "gendac group adopt")
				s.wants(s.backUpJobs("worker1", true), "gendac group adopt")
				s.serversAreReady()
				time.Sleep(5 * time.Second)
				s.wants(s.alarmsWithRemedies(), `"Note"`)
				want := "[{a done urgent}]"
				if givesUp {
					s.is(worker.core.Groups.Adopt(s.ctx, "jobs", "server2"), nil)
					time.Sleep(5 * time.Second)
					s.wants(len(urgentAlarms(s.named("server1"))), "0")
					want = "[{a done }]"
				}
				s.rollOut(notedJobs)
				s.wants(s.jobsAfter(notedJob{}), want)
				s.is(s.backUpJobs("server1", false), nil)
			}, Leaders(notedJobs))
		})
	}
}

func TestServersThatAllCrashIntoARollbackLoseNoField(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		s.wants(s.jobsAfter(notedJob{"a", "new", ""}), "[{a new }]")
		s.restart(cutPower, plainJobs, threeServers...)
		s.wants(s.jobsAfter(notedJob{}), "[{a new}]") // an empty field holds nothing up

		s.rollOut(notedJobs)
		s.wants(s.jobsAfter(notedJob{"b", "new", "urgent"}), "{b new urgent}")
		s.restart(cutPower, plainJobs, threeServers...)
		s.wants(s.jobsAfter(notedJob{}), "no leader")
		s.wants(s.alarmsWithRemedies(), "start a release with the field")
		s.wants(s.alarmsWithRemedies(), "if a release lacks a field, start one that has it")
		s.restart((*Member).leave, notedJobs, threeServers...)
		s.restart((*Member).leave, plainJobs, threeServers...)
		s.serversAreReady()
		s.rollOut(notedJobs)
		s.wants(s.jobsAfter(notedJob{"c", "new", "late"}), "{b new urgent} {c new late}")

		s.restart(cutPower, plainJobs, threeServers...)
		s.is(s.named("worker1").core.Groups.Adopt(s.ctx, "jobs", "server2"), nil)
		s.serversAreReady()
		s.wants(s.jobsAfter(notedJob{}), "[{a new} {b new} {c new}]")
	}, Leaders(notedJobs))
}

func TestAServerThatHasMissedWritesOfADroppedFieldGetsThem(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		s.lead("jobs", "server2")
		heal := s.silence("server1")
		s.wants(s.jobsAfter(notedJob{"a", "new", "urgent"}), "[{a new urgent}]")
		s.restart(func(m *Member) {
			if m.Name() == "server1" {
				cutPower(m)
				heal()
			} else {
				m.leave()
			}
		}, plainJobs, threeServers...)
		s.serversAreReady()
		s.lead("jobs", "server1")
		s.restart((*Member).leave, notedJobs, threeServers...)
		s.wants(s.jobsAfter(notedJob{}), "[{a new urgent}]")
	}, Leaders(notedJobs))
}

// tipsLater returns a release whose requests set a timer that adds a tip of the type T. A request with a tip is the timer's.
func tipsLater[T any](tip T, amount func(T) int) *replicated.Kind[int, T, int] {
	return replicated.OfEntries("tips", func(e *replicated.Entry[T, int], sum *int, r T) (int, error) {
		if e.Caller != (genleader.Member{}) && *sum == 0 {
			e.After("tip", time.Minute, tip)
		}
		*sum += 1 + amount(r)
		return *sum, nil
	})
}

func TestATimerThatHoldsANewFieldLeavesAWayBack(t *testing.T) {
	type tipped struct{ Tip int }
	first := tipsLater(struct{}{}, func(struct{}) int { return 0 })
	second := tipsLater(tipped{100}, func(r tipped) int { return r.Tip })
	inScene(t, serversAndOne, func(s scene) {
		worker := s.named("worker1")
		s.wants(fmt.Sprint(second.Call(s.ctx, worker.System(), tipped{})), "1 <nil>")
		s.lead("tips", "server3")
		s.restart((*Member).leave, first, "server1")
		time.Sleep(time.Minute)
		s.wants(s.alarmsWithRemedies(), "gendac group adopt")
		s.is(worker.core.Groups.Adopt(s.ctx, "tips", "server3"), nil)
		s.rollOut(first)
		s.wants(fmt.Sprint(second.Call(s.ctx, worker.System(), tipped{})), "103 <nil>")
	}, Leaders(second))
}

func TestATimerThatHoldsAWiderNumberLeavesAWayBack(t *testing.T) {
	first := tipsLater(int8(0), func(tip int8) int { return int(tip) })
	second := tipsLater(1000, func(tip int) int { return tip })
	inScene(t, serversAndOne, func(s scene) {
		s.rollOut(second)
		s.restart((*Member).leave, second, "worker1")
		worker := s.named("worker1")
		s.wants(fmt.Sprint(second.Call(s.ctx, worker.System(), 0)), "1 <nil>")
		s.rollOut(first)
		time.Sleep(time.Minute)
		s.wants(s.alarmsWithRemedies(), "cannot read the request")
		s.restart((*Member).leave, second, threeServers...)
		s.rollOut(first)
		s.wants(fmt.Sprint(second.Call(s.ctx, worker.System(), 0)), "1003 <nil>")
	}, Leaders(first))
}
