package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

type (
	jobQueue struct {
		Jobs  []int
		Idle  []uint64       // the callers that wait for a job
		Given map[uint64]int // by caller
	}
	// A jobRequest without a Put or a GaveUp takes a job.
	jobRequest struct {
		Put    int
		After  time.Duration
		GaveUp uint64
	}
)

func applyJob(e *replicated.Entry[jobRequest, int], q *jobQueue, r jobRequest) (int, error) {
	if q.Given == nil {
		q.Given = map[uint64]int{}
	}
	switch {
	case r.After > 0:
		e.After(fmt.Sprint(r.Put), r.After, jobRequest{Put: r.Put})
	case r.Put != 0:
		q.Jobs = append(q.Jobs, r.Put)
	case q.Given[r.GaveUp] != 0:
		q.Jobs = append(q.Jobs, q.Given[r.GaveUp])
		delete(q.Given, r.GaveUp)
	case r.GaveUp != 0:
		q.Idle = slices.DeleteFunc(q.Idle, func(idle uint64) bool { return idle == r.GaveUp })
	default:
		q.Idle = append(q.Idle, e.Index)
		e.Wait(jobRequest{GaveUp: e.Index})
	}
	for ; len(q.Jobs) > 0 && len(q.Idle) > 0; q.Jobs, q.Idle = q.Jobs[1:], q.Idle[1:] {
		q.Given[q.Idle[0]] = q.Jobs[0]
		e.Answer(q.Idle[0], q.Jobs[0], nil)
	}
	return 0, nil
}

var (
	jobs     = replicated.OfEntries("jobs", applyJob)
	jobsLeft = replicated.QuestionOf(jobs, "queue", func(q *jobQueue, _ struct{}) (jobQueue, error) { return *q, nil })
)

// takeJob returns a second after the call has begun.
func (s scene) takeJob(name string, within time.Duration) <-chan string {
	outcome, system := make(chan string, 1), s.named(name).System()
	go func() {
		ctx, cancel := context.WithTimeout(s.ctx, within)
		defer cancel()
		outcome <- fmt.Sprint(jobs.Call(ctx, system, jobRequest{}))
	}()
	time.Sleep(time.Second)
	return outcome
}

func (s scene) putJob(job int, after time.Duration) {
	s.t.Helper()
	_, err := jobs.Call(s.ctx, s.named("server1").System(), jobRequest{Put: job, After: after})
	s.is(err, nil)
}

func TestWaitersAndTimersOutlastLeadersAndSnapshots(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		s.lead("jobs", "server1")
		first, second := s.takeJob("server2", time.Minute), s.takeJob("worker1", 2*time.Minute)
		began := time.Now()
		s.putJob(1, 15*time.Second)
		s.putJob(2, time.Minute)
		s.restart(cutPower, jobs, "server1")
		s.wants(<-first, "1 <nil>")
		s.wants(time.Since(began).Truncate(time.Second), "15s")
		s.restart((*Member).leave, jobs, threeServers...) // each stores a snapshot
		s.wants(<-second, "2 <nil>")
		s.wants(time.Since(began).Truncate(time.Second), "1m0s")
		s.serversAreReady()
	}, Leaders(jobs))
}

func TestNoJobGoesToACallerThatHasLeft(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		queueAt := func(name string) string { return fmt.Sprint(jobsLeft.Ask(s.ctx, s.named(name).System(), struct{}{})) }
		s.wants(<-s.takeJob("worker1", 3*time.Second), "given up waiting (context deadline exceeded)")
		pid, _ := jobs.PID(s.named("server2").System())
		_, err := process.Call[int](s.ctx, s.named("server2").System(), pid, jobRequest{})
		s.is(err, replicated.ErrGaveUp)
		s.wants(queueAt("worker1"), "{[] [] map[]} <nil>")
		s.is(jobs.Cast(s.ctx, s.named("server1").System(), jobRequest{}), nil)
		time.Sleep(2 * time.Second)
		s.wants(queueAt("worker1"), "{[] [] map[]} <nil>")

		silent, next := s.takeJob("server3", time.Minute), s.takeJob("server2", time.Minute)
		heal := s.silence("server3")
		time.Sleep(4 * time.Second)
		s.putJob(1, 0)
		s.wants(<-next, "1 <nil>")
		heal()
		s.wants(<-silent, "has not heard from this caller")

		ended := s.takeJob("worker1", time.Minute)
		s.named("worker1").leave()
		s.wants(<-ended, "given up")
		time.Sleep(3 * time.Second)
		s.putJob(2, 0)
		s.wants(queueAt("server2"), "{[2] []")
		time.Sleep(15 * time.Second)
		s.wants(queueAt("server2"), "{[2] []") // a job that was taken does not come back
	}, Leaders(jobs))
}

func TestATimerIsNotEarlyAndAJobTakenInVainIsUncertain(t *testing.T) {
	const oneWay = 20 * time.Millisecond // the leader repeats the broadcast of a timer before it is applied
	inScene(t, serversAndOne, func(s scene) {
		s.lead("jobs", "server1")
		s.putJob(1, time.Second)
		s.putJob(2, time.Hour)
		s.wants(<-s.takeJob("worker1", 3*time.Second), "1 <nil>")
		s.wants(<-s.takeJob("worker1", 2*time.Second), "given up")

		taken := s.takeJob("worker1", 3*time.Second)
		s.putJob(3, 0)
		time.Sleep(3 * oneWay) // the caller has asked for its job, and has no answer yet
		defer s.silence("worker1")()
		s.wants(<-taken, "may have been done")
	}, Leaders(jobs), Latency(oneWay))
}

func TestAFailedCallIsNotLeftWaiting(t *testing.T) {
	k := replicated.OfEntries("n", func(e *replicated.Entry[string, bool], waiter *uint64, request string) (bool, error) {
		if request != "wait" {
			return e.Answer(*waiter, true, nil), nil
		}
		*waiter = e.Index
		e.Wait("")
		return false, errSoldOut
	})
	inScene(t, oneTill+"members: {m1: {}}", func(s scene) {
		s.wants(fmt.Sprint(k.Call(s.ctx, s.named("m1").System(), "wait")), "sold out")
		s.wants(fmt.Sprint(k.Call(s.ctx, s.named("m1").System(), "answer")), "false <nil>")
	}, Leaders(k))
}

func TestALaterVersionSeesItsEntry(t *testing.T) {
	plain := func(*int, bool) (string, error) { return "plain", nil }
	first := replicated.Of("n", plain)
	second := replicated.Of("n", plain).Then(func(e *replicated.Entry[bool, string], _ *int, _ bool) (string, error) {
		e.Wait(false)
		e.Answer(e.Index, "", fmt.Errorf("%v at %d: %w", e.Caller, e.Time.Unix(), errSoldOut))
		return "", nil
	})
	inScene(t, serversAndOne, func(s scene) {
		s.restart((*Member).leave, second, threeServers...)
		for _, m := range s.Members() {
			time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
			_, err := first.Call(s.ctx, m.System(), true)
			s.is(err, errSoldOut)
			s.wants(err, fmt.Sprint(m.core.Self(), " at ", time.Now().Unix()))
		}
	}, Leaders(first))
}

// A waitingRoom keeps its callers, and answers nobody.
type waitingRoom struct {
	genleader.Stateless
	answer     genleader.Answer
	broadcasts bool
	callers    []genleader.From
}

func (w *waitingRoom) HandleLeaderCall(e *genleader.Election, from genleader.From, request []byte) genleader.Answer {
	w.callers = append(w.callers, from)
	if w.broadcasts {
		e.Broadcast(request)
	}
	return w.answer
}

func TestACallWithoutAReplyFailsUnlessItWasMeantToWait(t *testing.T) {
	queue := genleader.Of("queue", func() genleader.Behaviour { return &waitingRoom{answer: genleader.Wait()} })
	logged := genleader.Of("logged", func() genleader.Behaviour { return &waitingRoom{answer: genleader.Wait(), broadcasts: true} })
	mute := genleader.Of("mute", func() genleader.Behaviour { return &waitingRoom{answer: genleader.NoReply()} })
	inScene(t, serversAndOne, func(s scene) {
		wait := func(k *genleader.Kind, m *Member) {
			ctx, cancel := context.WithTimeout(s.ctx, 3*time.Second)
			defer cancel()
			_, err := k.Call(ctx, m.System(), nil)
			s.is(err, genleader.ErrUncertain)
			if deadline, _ := ctx.Deadline(); time.Now().After(deadline) {
				t.Errorf("a call on %s has outlasted its deadline by %v", m.Name(), time.Since(deadline))
			}
		}
		s.lead("queue", "server1")
		var callers sync.WaitGroup
		for _, m := range s.Members() {
			callers.Go(func() {
				wait(queue, m) // until the leader changes
				wait(queue, m)
				wait(logged, m)
				wait(mute, m)
				<-s.takeJob(m.Name(), time.Second)
			})
		}
		time.Sleep(time.Second)
		s.lead("queue", "server2")
		callers.Wait()
		want := map[string]outcomes.Counts{
			"queue": {outcomes.Rejected: 2}, "logged": {outcomes.Rejected: 1}, "mute": {outcomes.Deferred: 1}, "jobs": {outcomes.Rejected: 1},
		}
		for _, m := range s.Members() {
			s.wants(leaderOutcomes(m), fmt.Sprint(want))
		}
		callers.Go(func() { wait(queue, s.named("worker1")) })
		time.Sleep(time.Second)
		defer s.silence("worker1")()
		callers.Wait()
		time.Sleep(time.Second) // the worker listens for the leader's reason
		s.wants(leaderOutcomes(s.named("worker1"))["queue"].Failed(), "1")
	}, Leaders(queue, logged, mute, jobs), Latency(2*time.Millisecond))
}

// A jobAudit puts jobs with a delay and waits for jobs, on every process of TestOperations.
type jobAudit struct {
	mu         sync.Mutex
	count      int
	put, taken []int // acknowledged
	uncertain  int   // callers that may have taken a job
}

func (a *jobAudit) begin() { a.count, a.put, a.taken, a.uncertain = 0, nil, nil, 0 }

func (a *jobAudit) work(ctx context.Context, m *Member) {
	a.mu.Lock()
	a.count++
	job := a.count
	a.mu.Unlock()
	_, putErr := jobs.Call(ctx, m.System(), jobRequest{Put: job, After: time.Duration(1+job%3) * time.Second})
	ctx, cancel := context.WithTimeout(ctx, time.Duration(1+job%4)*time.Second)
	defer cancel()
	taken, err := jobs.Call(ctx, m.System(), jobRequest{})
	a.mu.Lock()
	defer a.mu.Unlock()
	if putErr == nil {
		a.put = append(a.put, job)
	}
	if err == nil {
		a.taken = append(a.taken, taken)
	} else if errors.Is(err, genleader.ErrUncertain) {
		a.uncertain++
	}
}

// audit wants each job once: in the queue, or with a caller that has got it or cannot know.
func (a *jobAudit) audit(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	time.Sleep(18 * time.Second) // for the last calls, and until the leader has dismissed their waiters
	q, err := jobsLeft.Ask(context.Background(), c.Members()[0].System(), struct{}{})
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	given := slices.Collect(maps.Values(q.Given))
	all := slices.Concat(given, q.Jobs)
	isLost := slices.ContainsFunc(a.put, func(job int) bool { return !slices.Contains(all, job) })
	isTakenBack := slices.ContainsFunc(a.taken, func(job int) bool { return !slices.Contains(given, job) })
	hasTwice := func(jobs []int) bool { return len(slices.Compact(slices.Sorted(slices.Values(jobs)))) < len(jobs) }
	isDoubled := isTakenBack || hasTwice(all) || hasTwice(a.taken)
	hasGhost := len(q.Idle) > 0 || len(given) > len(a.taken)+a.uncertain
	if isLost || isDoubled || hasGhost {
		return fmt.Errorf("the queue is %+v; %v were put, %v taken, and %d calls are uncertain", q, a.put, a.taken, a.uncertain)
	}
	return nil
}
