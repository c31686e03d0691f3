package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
)

// A subject is what the agent and the latest value of an instance with a probe or roles know of each other. It is for any goroutine.
type subject struct {
	mu     sync.Mutex
	app    app.App
	ctx    *app.Context
	active app.Peer
	stored app.Record
}

func (s *subject) enters(value app.App, ctx *app.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.app, s.ctx = value, ctx
}

// entered returns nil if no value has been started.
func (s *subject) entered() (app.App, *app.Context) {
	if s == nil {
		return nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.app, s.ctx
}

func (s *subject) peer() app.Peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.active
}

func (s *subject) tell(active app.Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.active = active
}

func (s *subject) record() app.Record {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stored
}

func (s *subject) store(record app.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stored = record
}

func (h *shell) host(member string) string {
	if h.Host == nil || member == "" {
		return ""
	}
	return h.Host(member)
}

// serve carries out the effects that concern services.
func (h *shell) serve(ctx actor.Context, e effect) {
	switch e := e.(type) {
	case probe:
		h.probe(e)
	case probeAfter:
		process.After(ctx, e.pause, e.probeDue)
	case crash:
		if _, role := h.subjects[e.instance].entered(); role != nil && role.Role() == e.role {
			role.Fail(errors.New(e.why))
		}
	case tellActive:
		e.active.Host = h.host(e.active.Member)
		if s := h.subjects[e.instance]; s != nil {
			s.tell(e.active)
		}
		if !e.runs {
			e.active = app.Peer{}
		}
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Follow{Active: e.active})
	case tellRecord:
		if s := h.subjects[e.instance]; s != nil {
			s.store(e.record)
		}
	case tellDeferred:
		h.pacer.send(ctx, h.pids[e.instance], e.deferred)
	case tellMaintain:
		h.pacer.send(ctx, h.pids[e.instance], e.maintain)
	case detach:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Detach{})
	}
}

// probe calls the application in a goroutine. When its time is over the agent hears of that, whether or not the call has returned.
func (h *shell) probe(e probe) {
	value := h.application(e.name.App, e.defined)
	if running, _ := h.subjects[e.name].entered(); e.running {
		if _, can := running.(app.Prober); can {
			value = func() app.App { return running }
		}
	}
	e.site.Host, e.site.Active.Host = h.host(e.site.Member), h.host(e.site.Active.Member)
	e.site.Logger = h.Logger.With(slog.String("instance", e.site.Instance))
	if e.deposes {
		e.site.Logger.Warn("the service is active without an order, and is demoted")
	}
	go func() {
		late := fmt.Errorf("no answer within %v", e.within)
		ctx, cancel := context.WithTimeoutCause(h.probing, e.within, late)
		defer cancel()
		told := make(chan struct{})
		inTime := context.AfterFunc(ctx, func() {
			defer close(told)
			h.tellProbed(probed{watch: e.watch, err: late, pending: true})
		})
		result, err := ask(ctx, value, e)
		if !inTime() {
			<-told
			err = late
		}
		h.tellProbed(probed{watch: e.watch, result: result, err: err})
	}()
}

func (h *shell) tellProbed(ev probed) {
	if h.probing.Err() == nil {
		ev.at, ev.unleased = time.Now(), h.unleased()
		_, ev.leaseEnd = h.Lease.Current()
		h.system.Root.Send(h.self, ev)
	}
}

func ask(ctx context.Context, value func() app.App, e probe) (result app.Probe, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic in the probe: %v", v)
		}
	}()
	service := value()
	if deposer, can := service.(app.Deposer); can && e.deposes {
		return result, deposer.Depose(ctx, e.site)
	}
	if prober, can := service.(app.Prober); can && !e.deposes {
		return prober.Probe(ctx, e.site)
	}
	if e.deposes {
		return result, fmt.Errorf("%s has no method Depose", e.name.App)
	}
	return result, fmt.Errorf("%s has no method Probe on this member", e.name.App)
}

// attend gives the controller of a service what it needs beyond others.
func (h *shell) attend(instance model.Instance, cfg *appctrl.Config) {
	s := &subject{}
	h.subjects[instance] = s
	cfg.Host, cfg.Peer, cfg.Record, cfg.Enters = h.host(h.Self.Name), s.peer, s.record, s.enters
}
