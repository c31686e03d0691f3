//go:build process

package node

import (
	"errors"
	"fmt"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/gdict"
)

func TestAPairFailsOverUnderALimitBelowWhatTheDictionaryHolds(t *testing.T) {
	t.Parallel()
	c, ctx := newRestorable(t), amply(t)
	for i := range 2 * leastDictionary / gdict.DefaultMaxValue {
		c.ok(c.nodes["b1"].Dict().Store(ctx, fmt.Sprint(i), make([]byte, gdict.DefaultMaxValue)))
	}
	c.killAll()
	c.startWith(func(cfg *Config) { cfg.MaxDictionary = leastDictionary }, "a1", "b1", "w1")
	for name, n := range c.nodes {
		c.eventually(name+" is ready", func() bool { return n.Ready(ctx) == nil })
	}
	first, _ := c.active()
	c.kill(first)
	c.active()
	_, err := c.nodes["w1"].Dict().Store(ctx, "more", nil)
	if _, isFull := errors.AsType[*gdict.LimitError](err); !isFull {
		t.Errorf("a user's write beyond the limit: %v", err)
	}
	rig.Must(c.nodes["w1"].Dict().Erase(ctx, "0"))
}
