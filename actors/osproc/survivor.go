package osproc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/clients"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// A survivor is a service that outlives its command, as a container does. Only a probe can tell whether there is one:
//
//  1. With a probe, a stop succeeds when the probe has reported another role than active.
//  2. A probe that fails holds up the stop only if there are signs of a survivor. Most probes fail when their service has crashed.
//  3. Without a probe, the end of the process and of its hooks has to count as the end of the service. A sign to the contrary is a Survivor.

func (c Config) signs() procguard.Signs {
	hasClient := func(line []string) bool { return clients.In(line) != "" }
	return procguard.Signs{
		None:      !slices.ContainsFunc([][]string{c.Command, c.Probe, c.Demote, c.Stop.Command, c.OnStop, c.OnLost}, hasClient),
		Addresses: slices.DeleteFunc([]string{c.Check.address(), c.Ready.address()}, func(address string) bool { return address == "" }),
	}
}

// doubtAfterEnd is doubt for a command that has ended.
func (c Config) doubtAfterEnd(ctx *app.Context, s *procguard.Signs) error {
	if len(c.Probe) == 0 {
		return nil
	}
	began := time.Now()
	found, err := c.probe(context.Background(), siteOf(ctx))
	needsProof := s.Show(found, err, time.Since(began) >= c.probeTimeout())
	if err != nil && !needsProof && !c.TrustHooks {
		ctx.Logger().Warn("the probe fails, and the service is taken to have ended with its process: let the probe print role=stopped then",
			slog.String("command", c.name()), slog.Any("err", err))
	}
	return procguard.DoubtOf(found, err, needsProof && !c.TrustHooks)
}

// demoteSurvivor is for a process with roles that has ended while it was active.
func (c Config) demoteSurvivor(ctx *app.Context, s *procguard.Signs) error {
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
func (c Config) stopSurvivor(ctx *app.Context, s *procguard.Signs) error {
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
