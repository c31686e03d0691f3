package procguard

import (
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/tree"
	"github.com/gendac/gendac/actors/internal/vip"
)

// announcements are how often an address is announced: with each renewal, so for some seconds.
const announcements = 20

// carrierGrace is how long an interface may be without a carrier: a link that renegotiates is no reason to move.
const carrierGrace = 2 * time.Second

// held is the address that a guard keeps on an interface.
type held struct {
	*vip.Address
	name  string
	calls int       // left of announcements
	down  time.Time // since when the interface has no carrier; zero: it has one
}

// begin sets up what the command needs, takes the address, and then starts the command.
func (g *guard) begin(d duty, own []string) error {
	if !d.around.Roles {
		if err := g.occupy(); err != nil {
			return err
		}
	}
	if len(d.around.Start) > 0 {
		if err := g.setUp(d.around.Start); err != nil {
			return err
		}
	}
	if d.around.VIP != nil && !d.around.Roles {
		if err := g.hold(d.around.VIP, time.Duration(max(d.around.Lease, g.until-SinceBoot()))); err != nil {
			return err
		}
	}
	if len(d.command) == 0 {
		return nil
	}
	err := g.start(tree.Command, d, own)
	if err != nil && g.address != nil {
		_ = g.address.release() // if it fails, the kernel takes the address away soon
	}
	return err
}

// setUp runs a command to its end, under the same deadlines as the one that follows. If it succeeds, its descendants run on.
func (g *guard) setUp(command []string) error {
	if err := g.start(tree.Setup, duty{command: command}, nil); err != nil {
		g.notSetUp = true
		return fmt.Errorf("on_start: %w", err)
	}
	status := g.watch()
	g.pid, g.exit = 0, nil
	if status == 0 && !g.asked {
		g.tree.Keep()
		return nil
	}
	g.tree.Kill(tree.Setup)
	if g.asked {
		return errors.New("on_start: it was told to stop")
	}
	standby := g.until == 0 && !g.duty.around.Roles
	g.notSetUp = status == CannotStartStatus || (standby && status != killed)
	if status == CannotStartStatus {
		return fmt.Errorf("on_start: %s ended: %w", NameOf(command), app.ErrCannotStart)
	}
	return fmt.Errorf("on_start: %s ended: exit status %d", NameOf(command), status)
}

func (g *guard) hold(v *VIP, lease time.Duration) error {
	address, err := vip.Find(v.Address, v.Interface, lease)
	if err == nil {
		err = address.Carrier()
	}
	if err == nil {
		err = address.ProtectOthers()
	}
	if err != nil {
		return fmt.Errorf("vip %s: %w", v.Address, err)
	}
	g.address = &held{Address: address, name: v.Address.String(), calls: announcements}
	if err := g.address.keep(time.Duration(g.until - SinceBoot())); err != nil {
		_ = g.address.release()
		return err
	}
	return nil
}

// keep prolongs the time after which the kernel takes the address away by itself. That is for the case that the guard is killed, and the
// member with it.
func (h *held) keep(left time.Duration) error {
	err := h.Hold(left)
	if err == nil {
		err = h.reachable()
	}
	if err != nil {
		return fmt.Errorf("vip %s: %w", h.name, err)
	}
	return nil
}

// reachable announces the address, also after the carrier has returned. It fails when the carrier has been lost for carrierGrace.
func (h *held) reachable() error {
	if err := h.Carrier(); err != nil {
		if h.down.IsZero() {
			h.down, h.calls = time.Now(), announcements
		}
		if time.Since(h.down) < carrierGrace {
			return nil
		}
		return err
	}
	if h.down = (time.Time{}); h.calls == 0 {
		return nil
	}
	h.calls--
	if err := h.Announce(); err != nil && !errors.Is(err, unix.ENOBUFS) && !errors.Is(err, unix.ENETDOWN) && !errors.Is(err, unix.EADDRNOTAVAIL) && !errors.Is(err, unix.ENETUNREACH) {
		return err // the others come from a link that is just going down or up
	}
	return nil
}

func (h *held) release() error {
	if err := h.Release(); err != nil {
		return fmt.Errorf("vip %s: %w", h.name, err)
	}
	return nil
}
