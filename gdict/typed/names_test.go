package typed

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/gdict"
)

func panicOf(f func()) (text string) {
	defer func() {
		if v := recover(); v != nil {
			text = fmt.Sprint(v)
		}
	}()
	f()
	return ""
}

// fakeClient is never asked.
type fakeClient struct{ Client }

func TestTheNameOfTheEntitiesIsRefused(t *testing.T) {
	for name, isRefused := range map[string]bool{"entity": true, "entity/wallets": true, "entities": false, "my/entity": false} {
		if got := panicOf(func() { Of[string, int](gdict.New(), name) }); strings.Contains(got, "states of entities") != isRefused {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestNamesThatNestAreRefused(t *testing.T) {
	for _, c := range []struct {
		first, second string
		nest          bool
	}{
		{"a", "a/b", true},
		{"a/b", "a", true},
		{"a", "a/b/c", true},
		{"a/b/c", "a/b", true},
		{"a", "a/", true},
		{"a", "a", false},
		{"a", "ab", false},
		{"a/b", "a/c", false},
		{"a/b", "a/bc/d", false},
	} {
		d, lists, client := gdict.New(), gdict.New(), &fakeClient{}
		for way, open := range map[string]func(string){
			"Of":      func(name string) { Of[string, int](d, name) },
			"OfLists": func(name string) { OfLists[int, int](lists, name) },
			"From":    func(name string) { From[string, int](client, name) },
		} {
			open(c.first)
			if got := panicOf(func() { open(c.second) }); strings.Contains(got, "lies within") != c.nest {
				t.Errorf("%s %q, then %q: the panic is %q", way, c.first, c.second, got)
			}
			open(c.first) // a refusal leaves no trace
		}
	}
}

func TestKeysWithSlashesAndNamesBesideEachOtherStayApart(t *testing.T) {
	d := start(t)
	files, beside := Of[string, string](d, "home/ann"), Of[string, string](d, "home/anna")
	for _, one := range []*Dict[string, string]{files, beside} {
		if _, err := one.Store(t.Context(), "docs/k", "v"); err != nil {
			t.Fatal(err)
		}
	}
	if n, err := files.EraseAll(t.Context()); n != 1 || err != nil || !d.View().IsKey("home/anna/docs/k") {
		t.Errorf("%d, %v: %v are left", n, err, d.View().FetchKeys(""))
	}
}

func TestTheNamesThatAreRememberedAreBounded(t *testing.T) {
	var n names
	for i := range maxNames + 10 {
		if err := n.use(fmt.Sprint("users/", i)); err != nil {
			t.Fatal(err)
		}
	}
	if len(n.used) != maxNames || n.use("users") == nil {
		t.Errorf("%d names are remembered, or their parent is accepted", len(n.used))
	}
}
