//go:build process && linux

package node_test

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/node"
)

func TestAWorkerThatFindsNobodySaysWhomItHasAsked(t *testing.T) {
	t.Parallel()
	f := newFleet(t, quickThinShop)
	join := f.addrs(1)
	w := f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Join: join, Bootstrap: true})
	f.alarm(w, join[0]+" of --join does not answer")
	if err := w.Ready(t.Context()); err == nil || !strings.Contains(err.Error(), join[0]) {
		t.Errorf("ready: %v", err)
	}
	f.alarm(w, "waits for its group")
	if alarms := w.Status().Alarms; !strings.HasPrefix(alarms[0], "waits for admission") {
		t.Errorf("the reason does not come first: %q", alarms)
	}
	if !strings.Contains(f.logs.String(), "Config.Bootstrap is ignored") {
		t.Error("the log does not say that a worker founds nothing")
	}
}
