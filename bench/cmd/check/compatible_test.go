package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gendac/gendac/bench/long"
)

var smallRelease = map[string]string{
	"go.mod":                     "module m\ngo 1.26\nrequire github.com/spf13/pflag v1.0.0\nreplace github.com/spf13/pflag => ./pflag",
	"pflag/go.mod":               "module github.com/spf13/pflag",
	"pflag/set.go":               "package pflag; type FlagSet struct{}; func (*FlagSet) Bool(string, bool, string) {}",
	helpFile:                     "$ gendac halt --help\n  -f, --file string   a file\n      --wait duration   how long\n      --secretly   unshown\n$ gendac ui --help\n",
	"README.md":                  "'admin.Dial(addr).Status()' and 'ErrGone' ('gone'), admin.ExitUsage, admin.Backend, admin.Options{Retries: 1}, admin.Old, planner.Make.",
	"docs/ops.md":                "gendac halt --file --wait, gendac ui, --print-spec, /v1/events, /v1/call/KEY, 'lease', gendac_term, gendac_fsync_seconds",
	"docs/internals/design.md":   "admin.Serve",
	"docs/reference/glossary.md": "admin.Listen",
	"admin/admin.go": `package admin
		import "net/http"
		const ExitUsage = 2
		const callPath = "/v1/call/"
		var ErrGone error
		type Backend interface{ Name() string }
		type Options struct{ Retries, Hidden int }
		type Old struct{ Status int }
		type Client struct{}
		func Dial(addr string) Client { return Client{} }
		func (Client) Status() (s Spec) { return s }
		func (Client) Unshown() {}
		func Serve() {}
		func Listen() {}
		func Example[T any](T) {}
		func Staged() {}
		type Spec struct{ Lease int 'json:"lease" yaml:"lease"' }
		type Record struct{ N uint64 'json:"lease"' }
		type refusal struct{ code string; status, exit int }
		var refusals = []refusal{{"gone", 404, 3}}
		func routes(mux *http.ServeMux) { mux.Handle("GET /v1/events", nil); mux.Handle("/v0/old", nil) }`,
	"internal/wire/wire.pb.go": `package wire
		const Kind_PUT = 7
		type Op struct{ Key string 'protobuf:"bytes,1,opt,name=key"' }`,
	"planner/planner.go":      "package planner; func Make() {}",
	"internal/moved/moved.go": "package moved; type Backend interface{ Name() string }",
	"program/program.go": `package program
		import "github.com/spf13/pflag"
		func flags(f *pflag.FlagSet) { f.Bool("print-spec", false, "") }`,
	"examples/shop/main.go":  `package main; import "m/admin"; func main() { admin.Example(1) }`,
	"examples/stage/main.go": `package main; import "m/admin"; func main() { admin.Staged() }`,
	"telemetry/telemetry.go": `package telemetry
		var observed = map[string]string{"term": "The term.", "unshown": ""}
		func histogram(string) { histogram("fsync_seconds") }`,
}

func writeSmallRelease(t *testing.T, replace ...string) string {
	t.Helper()
	dir, files := t.TempDir(), fstest.MapFS{}
	for name, text := range smallRelease {
		files[name] = &fstest.MapFile{Data: []byte(strings.ReplaceAll(strings.NewReplacer(replace...).Replace(text), "'", "`"))}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOnlyStepsSinceTheLatestReleaseCount(t *testing.T) {
	section := func(name, step string) string {
		return "\n## " + name + "\n\n### Changed\nchange\n### Upgrade steps\n" + step + "\n### Fixed\nfix\n"
	}
	released := section("0.10", "old") + section("0.9", "older")
	for newer, want := range map[string]string{
		"":                           "",
		section("Unreleased", "new"): "new",
		section("0.1", "named"):      "named",
		section("Unreleased", "new;") + section("0.11", "named"): "new;named",
	} {
		if got := upgradeSteps("# Changelog\n"+newer+released, "# Changelog\n"+released); got != want {
			t.Errorf("%q: got %q, want %q", newer, got, want)
		}
	}
}

func TestTheGateFindsEachBreakOfWhatTheDocsShow(t *testing.T) {
	long.Test(t)
	changes := []struct{ from, to, want string }{
		{"Dial(addr string)", "Dial(addr string, port int)", "admin.Dial"},
		{"Status() (s Spec) {", "State() (s Spec) {", "admin.Client.Status"},
		{"var ErrGone", "var errGone", "admin.ErrGone"},
		{"Retries, Hidden int", "Retries string", "admin.Options.Retries"},
		{"type Old struct{ Status int }", "", "admin.Old"},
		{"package planner; func Make() {}", "package main", "planner.Make"},
		{"Example", "Sample", "admin.Example"},
		{"Backend interface{ Name() string }\n", "Backend interface{ Name() string; More() }\n", "admin.Backend"},
		{"ExitUsage = 2", "ExitUsage = 3", "admin.ExitUsage"},
		{"gendac ui --help", "gendac page --help", "gendac ui"},
		{"-f, --file", "    --file", "gendac halt -f"},
		{"--wait duration", "--wait int", "gendac halt --wait"},
		{`"print-spec"`, `"show-spec"`, "--print-spec"},
		{"404", "410", "gone"},
		{"GET /v1/events", "GET /v2/events", "GET /v1/events"},
		{`"/v1/call/"`, `"/v2/call/"`, "/v1/call/"},
		{`json:"lease" yaml:"lease"`, `json:"ttl" yaml:"ttl"`, "Spec.lease"},
		{"bytes,1", "bytes,2", "Op bytes,1,opt,name=key"},
		{"PUT = 7", "PUT = 8", "Kind_PUT"},
		{`"term"`, `"round"`, "gendac_term"},
		{`"fsync_seconds"`, `"sync_seconds"`, "gendac_fsync_seconds"},
	}
	promised, err := promiseOf(writeSmallRelease(t))
	if err != nil {
		t.Fatal(err)
	}
	var replace, names []string
	for _, c := range changes {
		replace, names = append(replace, c.from, c.to), append(names, "`"+c.want+"`")
	}
	err = keeps(writeSmallRelease(t, replace...), promised, "`admin` has changed.")
	for _, name := range names {
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("no break names %s: %v", name, err)
		}
	}
	steps := strings.Replace(strings.Join(names, ", "), "planner.Make", "planner", 1) // a package that is gone needs one step
	if err := keeps(writeSmallRelease(t, replace...), promised, steps); err != nil {
		t.Errorf("with an upgrade step for each: %v", err)
	}

	allowed := writeSmallRelease(t,
		"func Serve() {}", "", "func Listen() {}", "", "Staged", "Other", "func (Client) Unshown() {}", "", ", Hidden", "", "Dial(addr ", "Dial(address ",
		`N uint64`, "N string", `mux.Handle("/v0/old", nil)`, "", `"unshown": ""`, "", "      --secretly   unshown\n", "      --now   at once\n",
		"[]refusal{", `[]refusal{{"new", 409, 4}, `, "type Spec struct{", `func New() {}; type Spec struct{ Margin int;`,
		`import "net/http"`, `import ("net/http"; "m/internal/moved")`, "type Backend interface{ Name() string }\n", "type Backend = moved.Backend\n")
	if err := keeps(allowed, promised, ""); err != nil {
		t.Errorf("with changes of what is not shown, with growth, and with a type behind an alias: %v", err)
	}
}
