package spec

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// A builtin is a driver: a field of an application that stands for a command and its hooks.
type builtin struct {
	name   string                                  // of the field, and for driver.Serve
	given  func(Application) bool                  // whether an application has the field
	owns   []string                                // fields that may not be given beside it, as command may not
	fill   func(*Application)                      // sets defaults, before the general ones; may be nil
	check  func(field string, a Application) error // field is the path of the application
	expand func(*Application)                      // sets the generic fields and clears its own; must not change what they point to
}

// builtins are all drivers.
var builtins = sync.OnceValue(func() []builtin {
	return []builtin{ocfDriver(), systemdDriver(), postgresDriver(), redisDriver()}
})

// builtin returns the application's driver, if it has one.
func (a Application) builtin() (builtin, bool) {
	for _, b := range builtins() {
		if b.given(a) {
			return b, true
		}
	}
	return builtin{}, false
}

// Expanded returns a validated application with its built-in driver replaced by the command, hooks and checks that it stands for. These
// run the member's own program again. An application without a driver is returned as it is.
func (a Application) Expanded() Application {
	b, has := a.builtin()
	if !has {
		return a
	}
	return b.expanded(a)
}

// expanded is apart from Expanded because its argument moves to the heap, and most applications have no driver.
func (b builtin) expanded(a Application) Application {
	told := a.asStarted()
	told.Config, told.Env = nil, nil // the process has them anyway
	settings, err := json.Marshal(told)
	if err != nil {
		panic(fmt.Sprintf("spec: an application does not encode: %v", err)) // the digest of the specification has it, too
	}
	env := map[string]string{driver.Settings: string(settings)}
	maps.Copy(env, a.Env)
	a.Env = env
	b.expand(&a)
	return a
}

func (a *Application) fillDriver() {
	if b, has := a.builtin(); has && b.fill != nil {
		b.fill(a)
	}
}

// checkDriver checks the application's driver, and returns the expansion, to which the rules for commands apply.
func (a Application) checkDriver(field string) (Application, error) {
	if a.Promotable && a.OCF == "" {
		return a, &Error{Field: field + ".promotable", Problem: "belongs to ocf: other services have promote and demote"}
	}
	b, has := a.builtin()
	if !has {
		return a, nil
	}
	for _, name := range givenFields(a) {
		other := name != b.name && slices.ContainsFunc(builtins(), func(o builtin) bool { return o.name == name })
		if other || name == "command" || slices.Contains(b.owns, name) {
			return a, &Error{Field: field + "." + name, Problem: "does not go with " + b.name + ": take one of the two out"}
		}
	}
	if err := b.check(field, a); err != nil {
		return a, err
	}
	expanded := a.Expanded()
	if a.Failover == Fast && len(expanded.OnStop)+len(expanded.OnLost) > 0 {
		return a, &Error{Field: field + ".failover", Value: string(Fast), Problem: "does not go with " + b.name + ": the successor would start before the service has stopped"}
	}
	expanded.Env = a.Env
	return expanded, nil
}

// givenFields returns the names of the fields that are not empty.
func givenFields(a Application) (names []string) {
	for field, value := range reflect.ValueOf(a).Fields() {
		if kind := value.Kind(); !value.IsZero() && (kind != reflect.Slice && kind != reflect.Map || value.Len() > 0) {
			name, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
			names = append(names, name)
		}
	}
	return names
}
