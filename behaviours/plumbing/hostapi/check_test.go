package hostapi

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
)

func TestEveryPrivateFieldOfProtoActorIsChecked(t *testing.T) {
	fields := hostFields(actor.NewActorSystem())
	var checked []string
	for _, f := range fields {
		checked = append(checked, f.name)
		for _, other := range []hostField{{f.owner, "renamed", f.want}, {f.owner, f.name, reflect.TypeFor[int]()}} {
			if err := checkFields(append(slices.Clone(fields), other)); !strings.Contains(fmt.Sprint(err), "no field "+other.name) {
				t.Errorf("%v: %v", other, err)
			}
		}
	}
	if err := checkFields(fields); err != nil {
		t.Error(err)
	}
	sources, _ := filepath.Glob("*.go")
	slices.Sort(checked)
	used := matchesIn(t, `(?:field\[.*|\.FieldByName\()"([a-z]\w*)"\)`, slices.DeleteFunc(sources, func(name string) bool { return strings.HasSuffix(name, "_test.go") })...)
	if !slices.Equal(used, checked) {
		t.Errorf("%q are used, and %q are checked", used, checked)
	}
	tested := matchesIn(t, `protoactor-go[ @](v[\w.-]+)`, "../../../go.mod", "../../../bench/cmd/check/protoactor.go")
	if want := strings.Join(tested, " or "); supportedHosts != want {
		t.Errorf("the error advises %s, and the check runs %s", supportedHosts, want)
	}
}

func matchesIn(t *testing.T, pattern string, files ...string) (all []string) {
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
			all = append(all, string(match[1]))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
