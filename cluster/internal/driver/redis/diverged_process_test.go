//go:build process && linux

package redis

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

func TestWritesThatAFailoverHasLeftBehindAreKept(t *testing.T) {
	type scene struct {
		a, b *recipetest.Member
		want func(m *recipetest.Member, command, pattern string)
	}
	write := func(s scene) {
		s.want(s.a, "set lost 1", "OK")
		s.want(s.a, "info persistence", written)
	}
	restart := func(s scene) { s.a.Kill(); s.a.Start() }
	for name, c := range map[string]struct {
		afterPromotion func(scene) // of b, while a still runs as a primary
		isKept         bool
	}{
		"a write, and a demotion":         {func(s scene) { write(s); s.a.Demote() }, true},
		"a write, and a crash":            {func(s scene) { write(s); restart(s) }, true},
		"a probed write, and a crash":     {func(s scene) { write(s); s.a.Probe(); restart(s) }, true},
		"no write, and a demotion":        {func(s scene) { s.a.Demote() }, false},
		"no write, and a crash":           {restart, false},
		"pings that b lacks, and a crash": {func(s scene) { s.want(s.a, "publish c m", "0"); s.a.Probe(); restart(s) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			a, b, want := newPair(t)
			a.Promote()
			b.Follow()
			b.Await(replicating)
			want(a, "set k 1", "OK")
			want(a, "info persistence", written)
			a.Probe()
			want(a, "publish c m", "0") // like a ping, it raises the offset, and leaves the log alone
			b.Reach(a.Position())
			b.Promote()
			c.afterPromotion(scene{a, b, want})
			a.Follow()
			line := a.Await(replicating)
			want(a, "exists k lost", "^1$")
			want(a, "info persistence", persisted)
			found, _ := filepath.Glob(a.Path(logDir + ".diverged-*"))
			if (len(found) == 1) != c.isKept || strings.Contains(line, "diverged=") != c.isKept {
				t.Fatalf("the copies are %q, and the probe says: %s", found, line)
			}
			if !c.isKept {
				return
			}
			check := a.Run("sh", "-c", `cd "$0" && { redis-server --port 0 --unixsocket s --dir . --appendonly yes --appenddirname "$1" >kept.log &
				until redis-cli -s s ping 2>&1 | grep -q PONG; do kill -0 $! || exit; sleep 0.1; done
				redis-cli -s s exists k lost; redis-cli -s s shutdown nosave; wait; }`, a.Path(), filepath.Base(found[0]))
			if check != "2" {
				t.Errorf("the copy has %s of two keys", check)
			}
			a.Must(os.RemoveAll(found[0]))
			if line := a.Probe(); strings.Contains(line, "diverged") {
				t.Errorf("without the copy: %s", line)
			}
		})
	}
}
