package nodecmd

import (
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/kubernetes"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
)

// podFlags are for a member in Kubernetes.
type podFlags struct {
	name   string
	labels map[string]string
	peers  []string
}

func (f *podFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.name, "pod", "", `name of this member's pod in Kubernetes; the member withdraws the drain of "gendac pre-stop"`)
	cmd.Flags().StringToStringVar(&f.labels, "pod-label", nil, "KEY=UNIT: a label of that pod that says active or standby for the unit")
	cmd.Flags().StringSliceVar(&f.peers, "pod-peers", nil, "pods of all members; the active removes a stale --pod-label from the others")
}

// prepare checks the flags. Call begin with the started member, and the function that it returns after the member's end: that one waits
// for the last patch of the labels, which has a timeout.
func (f podFlags) prepare(log *slog.Logger) (begin func(*node.Node) (wait func()), err error) {
	if len(f.peers) > 0 && len(f.labels) == 0 {
		return nil, usage("node: --pod-peers needs --pod-label")
	}
	units := map[string]model.Unit{}
	for key, name := range f.labels {
		var unit model.Unit
		if unit.UnmarshalText([]byte(name)) != nil || name == "" || f.name == "" {
			return nil, usage("node: --pod-label %s=%s: want KEY=GROUP or KEY=GROUP/COPY, together with --pod", key, name)
		}
		units[key] = unit
	}
	var pod *kubernetes.Pod
	if len(units) > 0 {
		if pod, err = kubernetes.OwnPod(f.name); err != nil {
			return nil, usage("node: --pod-label: %w", err)
		}
	}
	return func(n *node.Node) func() {
		if f.name != "" {
			go kubernetes.Undrain(n, n.Control(), log)
		}
		if pod == nil {
			return func() {}
		}
		if len(f.peers) > 0 {
			go pod.UnlabelPeers(n.WatchRoles(), units, f.peers, func(u model.Unit) bool {
				_, err := n.Role(u.String(), app.Active)
				return err == nil
			}, log)
		}
		return label(n, pod, units, log)
	}, nil
}

func label(n *node.Node, pod *kubernetes.Pod, units map[string]model.Unit, log *slog.Logger) (wait func()) {
	for key, unit := range units {
		if _, known := n.Specification().Units.Find(unit); !known { // a later specification may have it
			log.Warn("label for a unit that the specification lacks", slog.String("key", key), slog.Any("unit", unit))
		}
	}
	n.AddAlarms(func() []admin.Alarm {
		if err := pod.Err(); err != nil {
			return []admin.Alarm{admin.Alarm{
				Name: model.AlarmLabels, Text: "labels: " + err.Error(), Remedy: "let the service account patch this pod: until then, Services may select the wrong one",
			}.Declared()}
		}
		return nil
	})
	w, done := n.WatchRoles(), make(chan struct{})
	go func() {
		defer close(done)
		pod.Label(w, units, log)
	}()
	return func() {
		w.Close()
		<-done
	}
}
