package osproc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/gendac/gendac/actors/app"
)

// A survivor is a service that outlives its command, as a container does. Only a probe can tell whether there is one:
//
//  1. With a probe, a stop succeeds only when the probe has reported another role than active.
//  2. Without one, the end of the process and of its hooks has to count as the end of the service. A sign to the contrary is a Survivor.

// demoteSurvivor is for a process with roles that has ended while it was active.
func (c Config) demoteSurvivor(ctx *app.Context) error {
	at := siteOf(ctx)
	doubt := c.doubt(context.Background(), at)
	if doubt == nil {
		return nil
	}
	if err := c.demoteStray(context.Background(), at); err != nil {
		return fmt.Errorf("osproc: %s has ended, but %w: %w", c.name(), doubt, err)
	}
	return nil
}

// stopSurvivor is for a process without roles that has ended.
func (c Config) stopSurvivor(ctx *app.Context) error {
	if c.TrustHooks {
		return nil
	}
	at := siteOf(ctx)
	if c.doubt(context.Background(), at) == nil {
		return nil
	}
	if len(c.OnStop)+len(c.OnLost) == 0 {
		ctx.Logger().Warn("the service may have outlived its process: without an on_stop, nothing ends it if the member dies", slog.String("command", c.name()))
	}
	inTime, cancel := context.WithTimeout(context.Background(), c.stopTimeout(ctx))
	defer cancel()
	failure := c.stopStray(inTime, at)
	if doubt := c.doubt(context.Background(), at); doubt != nil {
		return errors.Join(fmt.Errorf("osproc: %s has ended, but %w", c.name(), doubt), failure)
	}
	return nil
}
