package consultest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"testing"
)

// StartWithServer runs a server and a client agent, as in production, until the test ends. Unlike the single agent of [Start], the client
// keeps its registrations when the server loses them, and does not notice that for a minute or more.
func StartWithServer(t testing.TB) (server, client *Agent) {
	t.Helper()
	server = Start(t, func(a *Agent) {
		a.mode = []string{"-server", "-bootstrap", "-node", "server", "-data-dir", t.TempDir(), "-hcl", "performance { raft_multiplier = 1 }"}
	})
	client = Start(t, func(a *Agent) {
		a.mode = []string{"-node", "client", "-data-dir", t.TempDir(), "-retry-join", fmt.Sprintf("127.0.0.1:%d", server.ports[2])}
	})
	return server, client
}

// Snapshot returns the state of the servers, as "consul snapshot save" does.
func (a *Agent) Snapshot(ctx context.Context) ([]byte, error) {
	return a.snapshot(ctx, http.MethodGet, nil)
}

// Restore takes the servers back to a Snapshot.
func (a *Agent) Restore(ctx context.Context, snapshot []byte) error {
	_, err := a.snapshot(ctx, http.MethodPut, snapshot)
	return err
}

func (a *Agent) snapshot(ctx context.Context, method string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "http://"+a.Addr()+"/v1/snapshot", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("X-Consul-Token", a.token)
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("consultest: %s /v1/snapshot: %s: %s", method, resp.Status, answer)
	}
	return answer, err
}
