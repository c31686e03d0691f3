package node

import (
	"crypto/x509"
	"errors"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/operate/recorder"
	"github.com/gendac/gendac/cluster/spec"
)

// TestTheEndOfTheAdminCertificateIsTold to whoever asks the member how it is, until the files are replaced. One that has ended is refused at the
// start.
func TestTheEndOfTheAdminCertificateIsTold(t *testing.T) {
	ca := keyringtest.New(t)
	until := func(end time.Time) *keyring.Files {
		return ca.Issue(t, "a1", func(c *x509.Certificate) { c.NotBefore, c.NotAfter = end.Add(-time.Hour), end })
	}
	soon := until(time.Now().Add(time.Minute))
	n := &Node{
		cfg:      Config{Name: "a1", Spec: new(spec.Spec), Admin: "0.0.0.0:0", AdminTLS: soon, Logger: slog.New(slog.DiscardHandler), now: time.Now},
		remoting: new(remoting.Remoting), telemetry: new(recorder.Recorder),
	}
	if err := n.openAdmin(t.Context().Done()); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.admin.Close(t.Context()) }()
	if p := n.certificateProblem(); !strings.HasPrefix(p, "admin API: certificate "+soon.CertFile) || !strings.Contains(p, "ends at") {
		t.Errorf("it ends soon: %q", p)
	}
	if a := n.certificateAlarms(); len(a) != 1 || a[0].Text != "a1: "+n.certificateProblem() ||
		!a[0].Since.Equal(n.admin.Keys().Keys().Due()) || a[0].Remedy == "" {
		t.Errorf("its alarms: %+v", a)
	}
	later := ca.Issue(t, "a1")
	for to, from := range map[string]string{soon.CertFile: later.CertFile, soon.KeyFile: later.KeyFile} {
		text, err := os.ReadFile(from)
		if err == nil {
			err = os.WriteFile(to, text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := n.Reload(); err != nil || n.certificateProblem() != "" {
		t.Errorf("it is replaced: %v, %q", err, n.certificateProblem())
	}

	ended := &Node{cfg: Config{Admin: "0.0.0.0:0", TLS: until(time.Now().Add(-time.Minute)), now: time.Now}}
	var bad *Error
	if err := ended.openAdmin(t.Context().Done()); !errors.As(err, &bad) || !strings.Contains(err.Error(), "it has ended at") {
		t.Errorf("it has ended: %v", err)
	}
}
