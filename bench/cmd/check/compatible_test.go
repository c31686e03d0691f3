package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gendac/gendac/bench/long"
)

var smallRelease = map[string]string{
	"go.mod": "module m\ngo 1.26",
	helpFile: "$ gendac halt --help\n  -f, --file string   a file\n      --wait duration   how long\n$ gendac ui --help\n",
	"admin/admin.go": `package admin
		import "net/http"
		const ExitUsage = 2
		type Backend interface{ Name() string }
		type Spec struct{ Lease int 'json:"lease" yaml:"lease"' }
		type answer struct{ N uint64 'json:"n"' }
		type refusal struct{ code string; status int }
		var refusals = []refusal{{"gone", 404}}
		func routes(mux *http.ServeMux) { mux.Handle("GET /v1/events", nil) }`,
	"internal/wire/wire.pb.go": `package wire
		const Kind_PUT = 7
		func Helper() {}
		type Op struct{ Key string 'protobuf:"bytes,1,opt,name=key"' }`,
	"cluster/program/program.go": `package program
		import "flag"
		func Main() { flag.Bool("print-spec", false, "") }`,
	"examples/shop/shop/shop.go": `package shop
		import "flag"
		func Former() { flag.String("data", "", "") }
		func Other() {}`,
	"examples/shop/main.go": `package main
		import ("flag"; "os"; "m/examples/shop/shop")
		var faults = []string{"kill", "pause"}
		func main() { shop.Former(); println(os.Args[2], flag.Arg(1)); for _, name := range faults { flag.Func(name, "", nil) } }`,
	"bench/peer/go.mod":  "module peer",
	"bench/peer/main.go": `package main; var n = flag.Int("callers", 1, "")`,
	"telemetry/telemetry.go": `package telemetry
		var observed = map[string]string{"term": "The term."}
		func histogram(string) { histogram("fsync_seconds") }`,
}

func smallOffer(t *testing.T, replace ...string) *offer {
	t.Helper()
	dir, files := t.TempDir(), fstest.MapFS{}
	for name, text := range smallRelease {
		files[name] = &fstest.MapFile{Data: []byte(strings.ReplaceAll(strings.NewReplacer(replace...).Replace(text), "'", "`"))}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	o, err := loadOffer(dir)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestTheGateFindsEachKindOfBreakAndAllowsGrowth(t *testing.T) {
	long.Test(t)
	changes := []struct{ from, to, want string }{
		{"Name() string", "Name() string; More()", "Backend.More: added"},
		{"ExitUsage = 2", "ExitUsage = 3", "ExitUsage: value changed"},
		{"gendac ui", "gendac page", "gendac ui"},
		{"-f, --file", "    --file", "gendac halt -f"},
		{"--wait duration", "--wait int", "gendac halt --wait duration"},
		{"404", "410", "gone 404"},
		{"/v1/events", "/v2/events", "GET /v1/events"},
		{`json:"lease"`, `json:"ttl"`, "JSON fields: removed or changed: admin.Spec lease"},
		{`yaml:"lease"`, `yaml:"ttl"`, "specification fields: removed or changed: admin.Spec lease"},
		{"N uint64", "N string", "answer n uint64"},
		{"bytes,1", "bytes,2", "op bytes,1"},
		{"PUT = 7", "PUT = 8", "Kind_PUT 7"},
		{`"term"`, `"round"`, "metrics: removed or changed: term"},
		{"print-spec", "show-spec", "cluster/program -print-spec"},
		{"shop.Former()", "shop.Other()", "examples/shop -data"},
		{"os.Args[2]", "os.Args[0]", "examples/shop argument 2"},
		{"flag.Arg(1)", "1", "examples/shop argument after the flags 1"},
		{`"pause"`, `"stop"`, "examples/shop -pause"},
		{"callers", "clients", "bench/peer -callers"},
		{"fsync_seconds", "sync_seconds", "fsync_seconds"},
	}
	replace := []string{ // these are compatible
		"func Helper() {}", "",
		"[]refusal{", `[]refusal{{"new", 409}, `,
		"type Spec struct{", `func New() {}; type Spec struct{ Margin int 'json:"margin"';`,
		"how long\n", "how long to wait\n      --now   at once\n",
	}
	for _, c := range changes {
		replace = append(replace, c.from, c.to)
	}
	found := breaks(smallOffer(t), smallOffer(t, replace...))
	all := strings.Join(found, "\n")
	for _, c := range changes {
		if !strings.Contains(all, c.want) {
			t.Errorf("%s changed to %s, and no break says %q", c.from, c.to, c.want)
		}
	}
	if len(found) != len(changes) {
		t.Errorf("%d breaks, want %d:\n%s", len(found), len(changes), all)
	}
}
