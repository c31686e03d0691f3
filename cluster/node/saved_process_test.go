//go:build process

package node

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/redact"
	"github.com/gendac/gendac/cluster/spec"
)

func TestHiddenSecretsRestartNothingInAViewersSavedView(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.spec = c.config("a1").Spec
	c.spec.Applications["switch"] = spec.Application{Config: spec.Config{"password": "hunter2"}}
	for _, name := range three[:2] {
		c.start(name)
		c.spec = c.changed(name, func(*spec.Spec) {}) // each member validates a copy of its own
	}
	c.start("w1")
	c.eventually("the pair is complete", c.settled("w1", "a1", "b1"))
	saved := SavedView{At: time.Now(), Records: map[string][]byte{}}
	for _, e := range c.nodes["w1"].Dict().View().ToList(store.Reserved) {
		saved.Records[e.Key] = redact.Record(e.Key, e.Value)
	}
	if seen, err := saved.Foresee(admin.Supposition{}); err != nil || len(seen.Steps) > 0 {
		t.Errorf("%v: %v", err, seen.Steps)
	}
}
