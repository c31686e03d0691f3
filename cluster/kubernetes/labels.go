// Package kubernetes fits a member into a pod. The member writes its roles into the labels of its pod, so that a Service can select the
// active. The pod's preStop hook drains the member, and the member's next process withdraws that drain.
//
//	pod, err := kubernetes.OwnPod(os.Getenv("POD_NAME"))
//	go pod.Label(n.WatchRoles(), map[string]model.Unit{"role": {Group: "billing"}}, logger)
//	go kubernetes.Undrain(n, n.Control(), logger)
//
// Labels are advice. No decision of the cluster depends on Kubernetes.
package kubernetes

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

const (
	accountDir   = "/var/run/secrets/kubernetes.io/serviceaccount"
	patchTimeout = 5 * time.Second
	firstRetry   = 250 * time.Millisecond
	rewriteEvery = 30 * time.Second // it repairs what others have changed, and a patch that arrived after its timeout
	maxAnswer    = 4 << 10          // bytes of a refusal that are read
	maxPod       = 4 << 20
)

// ErrNoPod means that this process lacks what Kubernetes gives to a pod with a service account.
var ErrNoPod = errors.New("kubernetes: this process is not in a pod with a service account")

// A Pod is the pod of this process.
type Pod struct {
	url, account string
	failure      atomic.Pointer[error] // of the latest patch
	peerFailure  atomic.Pointer[error] // of the latest round of UnlabelPeers
}

// Err says why the labels could not be written last time; nil if they were.
func (p *Pod) Err() error {
	for _, err := range []*error{p.failure.Load(), p.peerFailure.Load()} {
		if err != nil && *err != nil {
			return *err
		}
	}
	return nil
}

// OwnPod returns the pod of that name in the namespace of this process. It asks nobody. Errors match ErrNoPod.
func OwnPod(name string) (*Pod, error) {
	host, port := os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")
	if host == "" || port == "" {
		return nil, fmt.Errorf("%w: KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT is not set", ErrNoPod)
	}
	namespace, err := os.ReadFile(filepath.Join(accountDir, "namespace"))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoPod, err)
	}
	at := fmt.Sprintf("https://%s/api/v1/namespaces/%s/pods/%s", net.JoinHostPort(host, port), bytes.TrimSpace(namespace), url.PathEscape(name))
	return &Pod{url: at, account: accountDir}, nil
}

// Label keeps labels of the pod equal to the member's roles, until the watch ends. Units has the unit for the key of each label. The value is
// "active" or "standby". Without a role the label is removed, also if an earlier process has left it. The service account must be allowed
// to patch the pod. Label logs a failure and tries again.
func (p *Pod) Label(w *roles.Watch, units map[string]model.Unit, log *slog.Logger) {
	follow(w, units, p.patch, log)
}

// labels are as a JSON merge patch has them: nil removes one.
type labels map[string]any

// take applies changes of roles, and says whether they concern any label.
func (l labels) take(changes []roles.State, keys map[model.Unit][]string) (concerned bool) {
	for _, s := range changes {
		for _, key := range keys[s.Unit] {
			l[key], concerned = nil, true
			if s.Held {
				l[key] = s.Role.String()
			}
		}
	}
	return concerned
}

func follow(w *roles.Watch, units map[string]model.Unit, patch func(labels) error, log *slog.Logger) {
	want, keys := labels{}, map[model.Unit][]string{}
	for key, unit := range units {
		want[key], keys[unit] = nil, append(keys[unit], key)
	}
	again := time.After(0)
	for retry := firstRetry; ; {
		due := false
		select {
		case _, open := <-w.Changed():
			if !open {
				return
			}
		case <-again:
			due = true
		}
		if !want.take(w.Take(), keys) && !due {
			continue
		}
		if err := patch(want); err != nil {
			log.Warn("labels of the pod not written", slog.Any("err", err))
			again, retry = time.After(retry), min(2*retry, rewriteEvery)
		} else {
			again, retry = time.After(rewriteEvery), firstRetry
		}
	}
}

func (p *Pod) patch(l labels) error {
	err := p.request(http.MethodPatch, p.url, map[string]any{"labels": l}, nil)
	p.failure.Store(&err)
	return err
}

// request gets a pod or patches its metadata. It reads the files of the service account each time, because Kubernetes replaces them.
func (p *Pod) request(method, at string, metadata map[string]any, into any) error {
	token, tokenErr := os.ReadFile(filepath.Join(p.account, "token"))
	authority, authorityErr := os.ReadFile(filepath.Join(p.account, "ca.crt"))
	var body []byte
	var bodyErr error
	if metadata != nil {
		body, bodyErr = json.Marshal(map[string]any{"metadata": metadata})
	}
	request, err := http.NewRequest(method, at, bytes.NewReader(body))
	if err := errors.Join(tokenErr, authorityErr, bodyErr, err); err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+string(bytes.TrimSpace(token)))
	request.Header.Set("Content-Type", "application/merge-patch+json")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	client := http.Client{Timeout: patchTimeout, Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots}, TLSHandshakeTimeout: patchTimeout,
	}}
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusOK {
		if into == nil {
			return nil
		}
		return json.NewDecoder(io.LimitReader(answer.Body, maxPod)).Decode(into)
	}
	status := errNotFound
	if answer.StatusCode != http.StatusNotFound {
		status = errors.New(answer.Status)
	}
	var refusal struct{ Message string }
	_ = json.NewDecoder(io.LimitReader(answer.Body, maxAnswer)).Decode(&refusal) // without a message the status has to do
	return fmt.Errorf("%s %s: %w: %s", method, at, status, refusal.Message)
}
