//go:build orchestrators && linux

package orchestrators

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

const (
	core = "/api/v1/namespaces/default/"
	apps = "/apis/apps/v1/namespaces/default/"
	set  = apps + "statefulsets/gendac"
)

// A controlPlane is an API server and its controllers. The test does the work of the kubelets.
type controlPlane struct {
	t      *testing.T
	client http.Client
}

func startKubernetes(t *testing.T) *controlPlane {
	run(t, "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "key", "-out", "cert", "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1")
	write(t, "tokens", "test,test,1,system:masters\n")
	write(t, "kubeconfig", `current-context: c
contexts: [{name: c, context: {cluster: c, user: c}}]
clusters: [{name: c, cluster: {server: "https://127.0.0.1:6443", certificate-authority: cert}}]
users: [{name: c, user: {token: test}}]`)
	serve(t, "etcd", "--unsafe-no-fsync")
	serve(t, strings.Fields(`kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address=127.0.0.1
		--endpoint-reconciler-type=none --tls-cert-file=cert --tls-private-key-file=key --token-auth-file=tokens --authorization-mode=RBAC
		--service-account-issuer=test --service-account-key-file=key --service-account-signing-key-file=key`)...)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(read(t, "cert")))
	k := &controlPlane{t, http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}}
	k.await("^200", "/readyz")
	serve(t, "kube-controller-manager", "--kubeconfig=kubeconfig", "--controllers=statefulset,deployment,replicaset,serviceaccount", "--leader-elect=false", "--secure-port=0")
	return k
}

// try returns the status and the body of an answer, or an error as text.
func (k *controlPlane) try(method, path, body string) string {
	request, err := http.NewRequest(method, "https://127.0.0.1:6443"+path, strings.NewReader(body))
	must(k.t, err)
	request.Header.Set("Authorization", "Bearer test")
	request.Header.Set("Content-Type", map[string]string{"POST": "application/yaml", "PATCH": "application/merge-patch+json"}[method])
	answer, err := k.client.Do(request)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	must(k.t, err)
	return fmt.Sprintf("%d %s", answer.StatusCode, text)
}

func (k *controlPlane) do(method, path, body string, into any) {
	k.t.Helper()
	status, text, _ := strings.Cut(k.try(method, path, body), " ")
	if !strings.HasPrefix(status, "20") {
		k.t.Fatalf("%s %s: %s %s", method, path, status, text)
	}
	must(k.t, json.Unmarshal([]byte(text), &into))
}

func (k *controlPlane) await(pattern, path string) string {
	k.t.Helper()
	return await(k.t, pattern, func() string { return k.try("GET", path, "") })
}

func (k *controlPlane) create(manifests string) {
	for document := range strings.SplitSeq(manifests, "\n---\n") {
		head := regexp.MustCompile(`apiVersion: (.*)\nkind: (.*)`).FindStringSubmatch(document)
		path := "/apis/" + head[1] + "/namespaces/default/" + strings.ToLower(head[2]) + "s?fieldValidation=Strict"
		k.do("POST", strings.NewReplacer("/apis/v1", "/api/v1", "policys", "policies").Replace(path), document, nil)
	}
}

func deadMemberLosesItsLabel(t *testing.T, k *controlPlane) {
	var token struct{ Status struct{ Token string } }
	k.do("POST", core+"serviceaccounts/gendac/token", "spec: {}", &token)
	const account = "run/secrets/kubernetes.io/serviceaccount/"
	must(t, os.MkdirAll(account, 0o700))
	write(t, account+"token", token.Status.Token)
	write(t, account+"namespace", "default")
	write(t, account+"ca.crt", read(t, "cert"))
	var config struct{ Data map[string]string }
	k.do("GET", core+"configmaps/gendac", "", &config)
	write(t, "cluster.yaml", config.Data["cluster.yaml"])
	run(t, "gendac", "init", "named", "-f", "cluster.yaml")
	write(t, "hosts", "127.0.2.10 gendac-0.gendac\n127.0.2.11 gendac-1.gendac\n127.0.2.12 gendac-2.gendac\n")
	t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
	t.Setenv("KUBERNETES_SERVICE_PORT", "6443")
	members := map[string]*os.Process{}
	for i := range 3 {
		name := fmt.Sprint("gendac-", i)
		args := strings.NewReplacer(",\"", " \"", "$(POD_NAME)", name, "$(POD_IP)", fmt.Sprint("127.0.2.1", i), "/etc/gendac/", "",
			"/etc/gendac-tls/$(POD_NAME)-", "named/members/"+name+"/").Replace(k.await(`"args":\[(.*?")\]`, set))
		run(t, "cp", "-r", "run", name)
		members[name] = serve(t, "unshare", "--mount", "sh", "-c",
			"mount --bind hosts /etc/hosts && mount --bind $0 /run && exec gendac "+args+" --data /run/state", name)
	}
	selected := func() string {
		var pods struct {
			Items []struct{ Metadata struct{ Name string } }
		}
		k.do("GET", core+"pods?labelSelector=role%3Dactive", "", &pods)
		return strings.Trim(fmt.Sprint(pods.Items), "[]{}")
	}
	await(t, `^gendac-0$`, selected)
	must(t, members["gendac-0"].Kill())
	killed := time.Now()
	await(t, `^gendac-[12]$`, selected)
	t.Logf("the service selected only the successor after %v", time.Since(killed))
}
