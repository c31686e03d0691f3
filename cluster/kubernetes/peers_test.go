package kubernetes

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/gendac/gendac/cluster/model"
)

func TestOnlyTheStaleActiveLabelOfAPeerIsRemoved(t *testing.T) {
	var patched atomic.Value
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		patched.Store(string(body))
		if r.URL.Path == "/deleted" {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprintf(w, `{"metadata": {"resourceVersion": "7", "labels": {"role": %q, "other": "active"}}}`, r.URL.Path[1:])
	}))
	defer server.Close()
	pod := &Pod{account: t.TempDir()}
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := errors.Join(os.WriteFile(filepath.Join(pod.account, "ca.crt"), ca, 0o600), os.WriteFile(filepath.Join(pod.account, "token"), []byte("t"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		peer   string
		active bool
		want   string
	}{
		{"active", true, `{"metadata":{"labels":{"role":null},"resourceVersion":"7"}}`},
		{"active", false, ""},
		{"standby", true, ""},
		{"deleted", true, ""},
	} {
		err := pod.unlabel(server.URL+"/"+c.peer, map[string]model.Unit{"role": {Group: "till"}}, func(model.Unit) bool { return c.active })
		if got := patched.Load(); err != nil || got != c.want {
			t.Errorf("%+v: patched %q, %v", c, got, err)
		}
	}
}
