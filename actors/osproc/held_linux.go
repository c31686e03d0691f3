package osproc

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/gendac/gendac/actors/osproc/internal/vip"
)

// announcements are how often an address is announced: with each renewal, so for some seconds.
const announcements = 20

// held is the address that a guard keeps on an interface.
type held struct {
	*vip.Address
	name  string
	calls int // left of announcements
}

// begin sets up what the command needs, takes the address, and then starts the command.
func (g *guard) begin(d duty, own []string) error {
	if len(d.around.Start) > 0 {
		if err := g.setUp(d.around.Start); err != nil {
			return err
		}
	}
	if d.around.VIP != nil {
		if err := g.hold(d.around.VIP); err != nil {
			return err
		}
	}
	if len(d.command) == 0 {
		return nil
	}
	err := g.start(d, own)
	if err != nil && g.address != nil {
		_ = g.address.release() // if it fails, the kernel takes the address away soon
	}
	return err
}

// setUp runs a command to its end, under the same deadlines as the one that follows.
func (g *guard) setUp(command []string) error {
	if err := g.start(duty{command: command}, nil); err != nil {
		return fmt.Errorf("on_start: %w", err)
	}
	status := g.watch()
	clearGroup(g.pid)
	g.pid, g.exit = 0, nil
	switch {
	case g.asked:
		return errors.New("on_start: it was told to stop")
	case status != 0:
		return fmt.Errorf("on_start: %s ended: exit status %d", command[0], status)
	}
	return nil
}

func (g *guard) hold(v *VIP) error {
	address, err := vip.Find(v.Address, v.Interface)
	if err != nil {
		return fmt.Errorf("vip %s: %w", v.Address, err)
	}
	g.address = &held{Address: address, name: v.Address.String(), calls: announcements}
	if err := g.address.keep(time.Duration(g.until - sinceBoot())); err != nil {
		_ = g.address.release()
		return err
	}
	return nil
}

// keep prolongs the time after which the kernel takes the address away by itself. That is for the case that the guard is killed, and the
// member with it.
func (h *held) keep(left time.Duration) error {
	err := h.Hold(left)
	if err == nil && h.calls > 0 {
		h.calls--
		err = h.Announce()
	}
	if err != nil {
		return fmt.Errorf("vip %s: %w", h.name, err)
	}
	return nil
}

func (h *held) release() error {
	if err := h.Release(); err != nil {
		return fmt.Errorf("vip %s: %w", h.name, err)
	}
	return nil
}

// finish does what is left to do when the command has ended, and says what it could not. Nobody has to live to be told.
func (g *guard) finish(a around, status io.Writer) {
	var left []any
	if g.address != nil {
		if err := g.address.release(); err != nil {
			left = append(left, err)
		}
	}
	if name, command := a.last(g.obeyed); len(command) > 0 {
		end := "lost"
		if g.obeyed {
			end = "stop"
		}
		if err := g.run(command, "GENDAC_END="+end, time.Duration(a.Within)); err != nil {
			left = append(left, fmt.Errorf("%s: %w", name, err))
		}
	}
	fmt.Fprintln(status, append([]any{lineOver}, left...)...)
}

// undo does the same for a guard that was killed.
func (g *guard) undo(a around, status io.Writer) {
	if a.VIP != nil {
		if address, err := vip.Find(a.VIP.Address, a.VIP.Interface); err == nil { // else the interface is gone
			g.address = &held{Address: address, name: a.VIP.Address.String()}
		}
	}
	g.finish(a, status)
}
