package memberguard

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/cluster/internal/control/laststop"
)

// watchSurvivors tells the cluster of the services that have outlived their commands while the member lives, and may be paused.
func watchSurvivors(ctx context.Context, latest *atomic.Pointer[contacts]) {
	var told []osproc.Survivor
	for pauses(ctx, laststop.ListeningEvery) {
		c := latest.Load()
		found := procguard.Survivors(c.who.StateDir)
		if len(found)+len(told) > 0 {
			c.tellSurvivors(found)
		}
		told = found
	}
}

// outlastSurvivors does the same after the member's end. It returns when no such service is left, or a later process of the member watches them.
func (c *contacts) outlastSurvivors() {
	found := procguard.Survivors(c.who.StateDir)
	if len(found) == 0 {
		return
	}
	for ; len(found) > 0 && !c.memberIsBack(); found = procguard.Survivors(c.who.StateDir) {
		c.tellSurvivors(found)
		time.Sleep(laststop.ListeningEvery)
	}
	c.tellSurvivors(nil)
}

// tellSurvivors tries each member once.
func (c *contacts) tellSurvivors(found []osproc.Survivor) {
	listeners := laststop.Listeners{Incarnation: c.who.Self.Incarnation}
	for _, s := range found[:min(len(found), laststop.MaxListeners)] {
		listeners.All = append(listeners.All, laststop.Listener{Instance: s.Instance, Addr: s.Addr()})
	}
	about, err := json.Marshal(listeners)
	if err != nil {
		panic(err) // texts and numbers only
	}
	asker, err := c.who.asker()
	if err != nil { // the certificate is being replaced
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), min(c.roundWithin(), laststop.ListeningEvery)) // a silent member must not delay the next round for long
	defer cancel()
	var all sync.WaitGroup
	for _, addr := range c.peers {
		all.Go(func() { _, _, _ = asker.Ask(ctx, addr, laststop.Listening, about) })
	}
	all.Wait()
}
