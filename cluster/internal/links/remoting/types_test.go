package remoting

import (
	"crypto/x509"
	"net/url"
	"slices"
	"testing"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

func TestForWhomACertificateSpeaks(t *testing.T) {
	admitted := map[string]string{"w1": "worker", "f1": "web"}
	openType := func(name string) string { return admitted[name] }
	worker, user := keyring.TypeURI("worker"), &url.URL{Scheme: "gendac-access", Opaque: "viewer"}
	for what, c := range map[string]struct {
		names []string
		uris  []*url.URL
		want  []string
	}{
		"nothing":               {},
		"a name":                {names: []string{"a1"}, want: []string{"a1"}},
		"a type":                {uris: []*url.URL{worker}, want: []string{"w1"}},
		"a type and a name":     {names: []string{"a1"}, uris: []*url.URL{worker}, want: []string{"w1"}},
		"a type and a user":     {uris: []*url.URL{worker, user}},
		"a name like some type": {names: []string{"worker", "type:worker"}, want: []string{"worker"}},
	} {
		subjects := subjectsOf(&x509.Certificate{DNSNames: c.names, URIs: c.uris})
		got := slices.DeleteFunc([]string{"a1", "w1", "f1", "worker", "type:worker"}, func(name string) bool { return !speaksFor(subjects, name, openType) })
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: it speaks for %q, want %q", what, got, c.want)
		}
		if speaksFor(subjects, "w1", nil) {
			t.Errorf("%s: it speaks for w1 where nobody is admitted", what)
		}
		if subjects == nil {
			t.Errorf("%s: it passes for a connection without TLS, which may use any name", what)
		}
	}
}
