package appctrl

import (
	"cmp"

	"github.com/asynkron/protoactor-go/actor"
)

// Props describes the controller actor of one instance. It panics if cfg lacks Instance, App or Lease.
//
// Deprecated: Use Spawn.
func Props(cfg Config) *actor.Props {
	cfg.setDefaults()
	return propsOf(&cfg)
}

func (c *Config) takeDeprecated() {
	l := &c.Limits
	l.StartTimeout, l.StopTimeout = cmp.Or(l.StartTimeout, c.StartTimeout), cmp.Or(l.StopTimeout, c.StopTimeout)
	l.MaxRestarts, l.Within = cmp.Or(l.MaxRestarts, c.MaxRestarts), cmp.Or(l.Within, c.Within)
}
