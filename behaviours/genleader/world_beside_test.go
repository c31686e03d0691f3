package genleader

import (
	"slices"
	"time"
)

// A callback is an apply of a host that takes time. The renewer works beside it, as in the shell.
type callback struct {
	effects []effect // the apply, and the rest of its step
	ends    time.Time
	waiting []event
}

func (h *host) performAll(effects []effect) {
	for i, e := range effects {
		if _, applies := e.(*applyMany); applies && h.w.applyTakes != nil {
			if took := h.w.applyTakes(h); took > 0 {
				h.callback = &callback{effects: effects[i:], ends: h.w.now.Add(took)}
				h.w.after(h.w.timing.Heartbeat/besidePolls, h.poll)
				return
			}
		}
		h.perform(e)
	}
}

func (h *host) poll() {
	switch {
	case h.gone:
		return
	case h.paused:
	case !h.w.now.Before(h.callback.ends):
		h.endCallback()
		return
	case h.core.mayRenewBeside(h.w.now, 0):
		h.performAll(h.core.renewBeside(h.w.now, h.callback.takeRenewals()))
	}
	h.w.after(h.w.timing.Heartbeat/besidePolls, h.poll)
}

func (c *callback) takeRenewals() (frames []received) {
	for i, ev := range c.waiting {
		if frame, is := ev.(received); is {
			frames = append(frames, frame)
			c.waiting[i] = received{from: frame.from, packets: slices.DeleteFunc(slices.Clone(frame.packets), isRenewal)}
		}
	}
	return frames
}

func (h *host) endCallback() {
	ended := h.callback
	h.callback = nil
	h.perform(ended.effects[0])
	h.performAll(ended.effects[1:])
	for _, ev := range append(ended.waiting, woke{}) {
		h.take(ev)
	}
}
