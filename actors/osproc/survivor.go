package osproc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc/internal/listener"
	"github.com/gendac/gendac/actors/plumbing/clients"
)

// A survivor is a service that outlives its command, as a container does. Only a probe can tell whether there is one:
//
//  1. With a probe, a stop succeeds when the probe has reported another role than active.
//  2. A probe that fails holds up the stop only if there are signs of a survivor. Most probes fail when their service has crashed.
//  3. Without a probe, the end of the process and of its hooks has to count as the end of the service. A sign to the contrary is a Survivor.

// signs says what suggests that a service outlives its command. The zero value, as in hooks without the field, suspects every service.
type signs struct {
	// None is false if a known client runs the service, if a hook has failed to end it, or if a probe has found it after the command's end.
	None bool `json:"none"`
	// Addresses are those of the service's checks.
	Addresses []string `json:"addresses,omitempty"`
}

func (c Config) signs() signs {
	hasClient := func(line []string) bool { return clients.In(line) != "" }
	return signs{
		None:      !slices.ContainsFunc([][]string{c.Command, c.Probe, c.Demote, c.Stop.Command, c.OnStop, c.OnLost}, hasClient),
		Addresses: slices.DeleteFunc([]string{c.Check.address(), c.Ready.address()}, func(address string) bool { return address == "" }),
	}
}

// show takes the result of a probe after the command's end, and reports whether its failure may be that of a living service.
func (s *signs) show(found app.Probe, failure error, hasHung bool) bool {
	if found.Role == app.FoundActive {
		s.None = false
	}
	isSuspect := !s.None || hasHung
	return failure != nil && (isSuspect || slices.ContainsFunc(s.Addresses, isListenedAt))
}

func isListenedAt(address string) bool {
	addrs := resolve(address)
	return slices.ContainsFunc(listener.All(), func(s listener.Socket) bool { return slices.ContainsFunc(addrs, s.Serves) })
}

// doubtAfterEnd is doubt for a command that has ended.
func (c Config) doubtAfterEnd(ctx *app.Context, s *signs) error {
	if len(c.Probe) == 0 {
		return nil
	}
	began := time.Now()
	found, err := c.probe(context.Background(), siteOf(ctx))
	needsProof := s.show(found, err, time.Since(began) >= c.probeTimeout())
	if err != nil && !needsProof && !c.TrustHooks {
		ctx.Logger().Warn("the probe fails, and the service is taken to have ended with its process: let the probe print role=stopped then",
			slog.String("command", c.name()), slog.Any("err", err))
	}
	return doubtOf(found, err, needsProof && !c.TrustHooks)
}

// demoteSurvivor is for a process with roles that has ended while it was active.
func (c Config) demoteSurvivor(ctx *app.Context, s *signs) error {
	at := siteOf(ctx)
	doubt := c.doubtAfterEnd(ctx, s)
	if doubt == nil {
		return nil
	}
	if err := c.demoteStray(context.Background(), at); err != nil {
		return fmt.Errorf("osproc: %s has ended, but %w: %w", c.name(), doubt, err)
	}
	return nil
}

// stopSurvivor is for a process without roles that has ended.
func (c Config) stopSurvivor(ctx *app.Context, s *signs) error {
	if c.TrustHooks {
		return nil
	}
	at := siteOf(ctx)
	if c.doubtAfterEnd(ctx, s) == nil {
		return nil
	}
	if len(c.OnStop)+len(c.OnLost) == 0 {
		ctx.Logger().Warn("the service may have outlived its process: without an on_stop, nothing ends it if the member dies", slog.String("command", c.name()))
	}
	inTime, cancel := context.WithTimeout(context.Background(), c.stopTimeout(ctx))
	defer cancel()
	failure := c.stopStray(inTime, at)
	if doubt := c.doubtAfterEnd(ctx, s); doubt != nil {
		return errors.Join(fmt.Errorf("osproc: %s has ended, but %w", c.name(), doubt), failure)
	}
	return nil
}
