//go:build process && linux

package main

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"syscall"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	policy "k8s.io/api/policy/v1"
	rbac "k8s.io/api/rbac/v1"
	strict "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/gendac/gendac/bench/rig"
)

// objects are those of the manifests that the tests read.
type objects struct {
	set     apps.StatefulSet
	workers apps.Deployment
	config  core.ConfigMap
}

// decode reads the manifests into the types of Kubernetes, with the strict decoder of its API server.
func decode(text string) (o objects, err error) {
	for document := range strings.SplitSeq(text, "\n---\n") {
		data, err := yaml.YAMLToJSONStrict([]byte(document))
		if err != nil {
			return o, err
		}
		var head struct{ APIVersion, Kind string }
		if err := json.Unmarshal(data, &head); err != nil {
			return o, err
		}
		into := map[string]any{
			"v1 ConfigMap": &o.config, "v1 Service": new(core.Service), "v1 ServiceAccount": new(core.ServiceAccount), "apps/v1 StatefulSet": &o.set,
			"apps/v1 Deployment":            &o.workers,
			"policy/v1 PodDisruptionBudget": new(policy.PodDisruptionBudget), "networking.k8s.io/v1 NetworkPolicy": new(networking.NetworkPolicy),
			"rbac.authorization.k8s.io/v1 Role": new(rbac.Role), "rbac.authorization.k8s.io/v1 RoleBinding": new(rbac.RoleBinding),
		}[head.APIVersion+" "+head.Kind]
		if unknown, err := strict.UnmarshalStrict(data, into); err != nil || len(unknown) > 0 {
			return o, fmt.Errorf("%v: %v %v", head, unknown, err)
		}
	}
	return o, nil
}

func TestTheManifestsFitTheSchemaOfKubernetes(t *testing.T) {
	text := string(built(t)["kubernetes/gendac.yaml"])
	_, err := decode(text)
	rig.Check(t, err)
	for right, wrong := range map[string]string{"preStop:": "prestop:", "replicas: 3": "replicas: three", "policy/v1": "policy/v2"} {
		if _, err := decode(strings.Replace(text, right, wrong, 1)); err == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
}

// apiServer stands in for that of Kubernetes. Roles returns the label "role" of each pod.
func apiServer(t *testing.T) (server *httptest.Server, roles func() (string, error)) {
	var mu sync.Mutex
	byPod, mux := map[string]string{}, http.NewServeMux()
	mux.HandleFunc("PATCH /api/v1/namespaces/shop/pods/{name}", func(w http.ResponseWriter, r *http.Request) {
		var pod core.Pod
		if json.NewDecoder(r.Body).Decode(&pod) != nil || r.Header.Get("Authorization") != "Bearer secret" ||
			r.Header.Get("Content-Type") != "application/merge-patch+json" {
			w.WriteHeader(http.StatusBadRequest)
		} else if role, patched := pod.Labels["role"]; patched {
			mu.Lock()
			defer mu.Unlock()
			byPod[r.PathValue("name")] = role
		}
	})
	mux.HandleFunc("GET /api/v1/namespaces/shop/pods/{name}", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	server = httptest.NewTLSServer(mux)
	t.Cleanup(server.Close)
	return server, func() (string, error) {
		mu.Lock()
		defer mu.Unlock()
		return fmt.Sprint(byPod), nil
	}
}

// pod is the container of one pod of the StatefulSet.
func (o objects) pod(t *testing.T, name, ip string, server *httptest.Server) container {
	const account = "var/run/secrets/kubernetes.io/serviceaccount/"
	template := o.set.Spec.Template.Spec.Containers[0]
	args := strings.Join(template.Args, "\n")
	for _, v := range template.Env {
		if from := v.ValueFrom.FieldRef; from != nil {
			args = strings.ReplaceAll(args, "$("+v.Name+")", map[string]string{"metadata.name": name, "status.podIP": ip}[from.FieldPath])
		}
	}
	host, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	return container{
		image: template.Image, args: strings.Split(args, "\n"),
		env: append(secretOf(t, "kubernetes/gendac.yaml", inKubernetes), "KUBERNETES_SERVICE_HOST="+host, "KUBERNETES_SERVICE_PORT="+port),
		files: artifacts{
			template.VolumeMounts[0].MountPath + "/cluster.yaml": []byte(o.config.Data["cluster.yaml"]),

			account + "namespace": []byte("shop"),
			account + "token":     []byte("secret"),
			account + "ca.crt":    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
		},
	}
}

func TestAPodIsLabelledDrainedAndTakenBack(t *testing.T) {
	t.Parallel()
	o, err := decode(string(built(t)["kubernetes/gendac.yaml"]))
	rig.Check(t, err)
	server, roles := apiServer(t)
	template := o.set.Spec.Template.Spec.Containers[0]
	hosts := hostsFile(3, "gendac-0."+o.set.Spec.ServiceName, "gendac-1."+o.set.Spec.ServiceName, "gendac-2."+o.set.Spec.ServiceName)
	var starts []func() *space
	var pods []*space
	for i := range int(*o.set.Spec.Replicas) {
		starts = append(starts, o.pod(t, fmt.Sprintf("%s-%d", o.set.Name, i), address(3, i), server).unpack(t, hosts))
		pods = append(pods, starts[i]())
		pods[i].await("alive", template.StartupProbe.Exec.Command...) // the first one has no majority yet
		pods[i].await("alive", template.LivenessProbe.Exec.Command...)
	}
	for _, pod := range pods {
		pod.await("ready", template.ReadinessProbe.Exec.Command...)
	}
	pods[1].await("done", "gendac", "move", "events", "gendac-0")
	patience.Matches(t, "gendac-0:active .*standby", roles)

	pods[0].run(template.Lifecycle.PreStop.Exec.Command...)
	patience.Matches(t, "gendac-0: .*active", roles)
	pods[0].first.Signal(syscall.SIGTERM)
	if status := pods[0].first.Exit(patience.Within); status != 0 {
		t.Errorf("exit status %d after SIGTERM", status)
	}
	if _, err := pods[1].exec("gendac", "alive", "--admin", "unix:/nobody"); err == nil {
		t.Error("a member that does not answer is alive")
	}
	starts[0]()
	pods[1].await("done", "gendac", "move", "events", "gendac-0") // it is refused while the drain holds
	patience.Matches(t, "gendac-0:active .*standby", roles)
}
