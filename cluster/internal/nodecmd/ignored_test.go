package nodecmd

import "testing"

func TestAFlagForConsulIsNotIgnoredInSilence(t *testing.T) {
	for _, c := range []struct {
		given, discovery string
		publish          bool
		want             string
	}{
		{"consul", "static", false, "--consul"},
		{"consul-token-file", "static", false, "--consul-token-file"},
		{"consul", "consul", false, ""},
		{"consul", "static", true, ""},
		{"join", "static", false, ""},
	} {
		f := nodeFlags{discovery: c.discovery, consul: consulFlags{publish: c.publish}}
		if got := f.ignoredConsulFlag(func(flag string) bool { return flag == c.given }); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
