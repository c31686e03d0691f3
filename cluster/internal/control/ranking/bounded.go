package ranking

import (
	"fmt"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/placement"
)

const (
	// Patience is how long planning waits for the answer of a Func.
	Patience = time.Second
	// rest is how long a Func that has answered late is not asked, so that a slow one cannot hold up each plan anew.
	rest = time.Minute
)

var errHangs = fmt.Errorf("it has not answered within %v", Patience)

// Bounded returns the same functions for use with Ask, which then returns an error in place of waiting for longer than Patience. A
// function that was given up is not called again until a minute after it has returned.
func Bounded(functions map[string]placement.Func) map[string]placement.Func {
	all := make(map[string]placement.Func, len(functions))
	for name, f := range functions {
		if f != nil {
			all[name] = (&bounded{f: f}).call
		}
	}
	return all
}

type bounded struct {
	f placement.Func

	mu      sync.Mutex
	overdue int       // calls that were given up and have not returned
	resumes time.Time // when the function is asked again
}

type answer struct {
	names    []string
	panicked any
}

func (b *bounded) call(r placement.Request) []string {
	if !b.available() {
		panic(errHangs)
	}
	answers := make(chan answer, 1)
	go func() {
		var a answer
		defer func() {
			a.panicked = recover()
			answers <- a
		}()
		a.names = b.f(r)
	}()
	timer := time.NewTimer(Patience)
	defer timer.Stop()
	select {
	case a := <-answers:
		if a.panicked != nil {
			panic(a.panicked)
		}
		return a.names
	case <-timer.C:
		b.count(1)
		go func() {
			<-answers
			b.count(-1)
		}()
		panic(errHangs)
	}
}

func (b *bounded) available() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.overdue == 0 && !time.Now().Before(b.resumes)
}

func (b *bounded) count(overdue int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.overdue += overdue
	b.resumes = time.Now().Add(rest)
}
