package program

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestPreferredTypesComeFirst(t *testing.T) {
	pair := Pair("billing", idle)
	for _, c := range []struct {
		group                   Group
		production, development string
	}{
		{pair.On("a", "b").Prefer("a"), "[[a] [b]]", "[[a] [b] [server]]"},
		{pair.Prefer("b", "a").On("a", "b").Balanced(), "[[b] [a]]", "[[b] [a] [server]]"},
		{pair.Prefer("a"), "[[a] [server worker]]", "[[a] [server worker]]"},
		{pair.On("a", "server").Prefer("server"), "[[server] [a]]", "[[server] [a]]"},
		{Singleton("billing", idle).On("a", "b", "c").Prefer("a"), "[[a] [b c]]", "[[a] [b c] [server]]"},
		{Pool("billing", 2, 1, idle).On("a", "b").Prefer("a"), "[[a] [b]]", "[[a] [b] [server]]"},
	} {
		for isDevelopment, want := range map[bool]string{false: c.production, true: c.development} {
			derived, err := withGroups(c.group).derive("", isDevelopment)
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(derived.Spec.Groups[0].On); got != want || !derived.Spec.Units().All[0].Returns {
				t.Errorf("%s, want %s and a unit that returns", got, want)
			}
		}
	}
}

func TestAMisspeltPreferredTypeIsRefused(t *testing.T) {
	pair := Pair("billing", idle)
	for _, declare := range []func() Group{
		func() Group { return pair.On("bill-a", "bill-b").Prefer("bil-a") },
		func() Group { return pair.Prefer("bil-a").On("bill-a", "bill-b") },
	} {
		func() {
			defer func() {
				if said := fmt.Sprint(recover()); !strings.Contains(said, `billing: Prefer("bil-a")`) {
					t.Errorf("the panic is %s", said)
				}
			}()
			declare()
		}()
	}
}

func TestOnlyAServerTakesAFurtherType(t *testing.T) {
	p := withGroups(Pair("billing", idle).On("bill"))
	for types, want := range map[string]string{"worker,bill": "only a server", "bill,server": "comes first", "server,bil": "bil is no open type"} {
		var stderr strings.Builder
		status := p.run(t.Context(), "switch", []string{"--type", types, "--data", t.TempDir()}, &stderr, &stderr)
		if status != 2 || !strings.Contains(stderr.String(), want) {
			t.Errorf("--type %s: status %d: %s", types, status, &stderr)
		}
	}
	s, err := p.Spec()
	if err != nil {
		t.Fatal(err)
	}
	bills := map[string]string{spec.TypeLabel("bill"): "true"}
	s = s.With(map[string]spec.Member{"s1": {Type: "server", Labels: bills}, "s2": {Type: "server"}, "w1": {Type: "worker", Labels: bills}, "b1": {Type: "bill"}})
	if got := fmt.Sprint(s.Units().All[0].Tiers); got != "[[b1 s1]]" {
		t.Errorf("the candidates are %s", got)
	}
}
