package node

import (
	"crypto/x509"
	"net/url"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/spec"
)

func TestTheCertificateOfATypeRestartsOnlyThatType(t *testing.T) {
	files := keyringtest.New(t).Issue(t, "a1", func(c *x509.Certificate) { c.URIs = []*url.URL{keyring.TypeURI("worker")} })
	for openType, starts := range map[string]bool{"worker": true, "web": false, "": false} {
		n := &Node{cfg: Config{Name: "a1", Type: openType, Spec: new(spec.Spec), TLS: files, now: time.Now}}
		if err := n.checkRestart(t.Context()); (err == nil) != starts {
			t.Errorf("a member of type %q: %v", openType, err)
		}
	}
}
