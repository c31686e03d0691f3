package keyring_test

import (
	"crypto/x509"
	"net/url"
	"slices"
	"testing"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
)

// TestAUserSpeaksForNoMember, whatever names its authority has written into the certificate.
func TestAUserSpeaksForNoMember(t *testing.T) {
	ca := keyringtest.New(t)
	member, access := &url.URL{Scheme: "gendac", Opaque: "b1"}, &url.URL{Scheme: "gendac-access", Opaque: "viewer"}
	for what, c := range map[string]struct {
		uris            []*url.URL
		members, access []string
	}{
		"a member":       {nil, []string{"a1"}, nil},
		"two names":      {[]*url.URL{member}, []string{"a1", "b1"}, nil},
		"a user":         {[]*url.URL{member, access}, nil, []string{"viewer"}},
		"an empty word":  {[]*url.URL{{Scheme: "gendac-access", Opaque: ""}}, nil, []string{""}},
		"another scheme": {[]*url.URL{{Scheme: "spiffe", Host: "a", Path: "/b1"}}, []string{"a1"}, nil},
	} {
		files := ca.Issue(t, "a1", func(cert *x509.Certificate) { cert.URIs = c.uris })
		ring, err := keyring.Open(*files, func(*keyring.Keys) error { return nil })
		if err != nil {
			t.Errorf("%s: %v", what, err)
			continue
		}
		leaf := ring.Keys().Chain[0]
		if members, access := keyring.Members(leaf), keyring.Access(leaf); !slices.Equal(members, c.members) || !slices.Equal(access, c.access) {
			t.Errorf("%s: speaks for %q with access %q", what, members, access)
		}
	}
}
