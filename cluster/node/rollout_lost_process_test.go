//go:build process && linux

package node_test

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/node"
)

func TestALostMemberDoesNotHoldUpTheFileOfARollout(t *testing.T) {
	t.Parallel()
	f := newFleet(t, strings.Replace(quickThinShop, "thin: true", "thin: true, forget_after: 10m", 1))
	join, dir := f.addrs(1), t.TempDir()
	cfg := node.Config{Name: "s1", Type: "server", Bind: join[0], Bootstrap: true, DataDir: dir, ApplyFile: true}
	server := f.start(cfg)
	worker := f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Join: join})
	f.has(server, "s1", "w1")
	f.stop(server)
	_ = worker.Stop(t.Context(), node.Force()) // nobody hears its goodbye

	f.file = strings.Replace(f.file, "run: [till]}]", "run: [till]}, {name: more, types: [worker], run: [till]}]", 1)
	server = f.start(cfg)
	f.alarm(server, "not started with it: w1")
	f.until("the file is applied", func() bool { return server.Specification().Number == 2 })
}
