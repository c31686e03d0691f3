package main

import (
	"crypto/tls"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/spec"
)

// filesBelow maps the path of each file below dir to its content.
func filesBelow(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			files[path] = readPage(t, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func mustInit(t *testing.T, args ...string) {
	t.Helper()
	if status, _, stderr := gendac(t, append([]string{"init"}, args...)...); status != exitOK {
		t.Fatalf("init %q: %d %s", args, status, stderr)
	}
}

func TestInitRefusesBadInputAndWritesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	mustInit(t, "shop", "--member", "a1=alpha", "--operator", "ann")
	before := filesBelow(t, ".")
	for args, want := range map[string]string{
		"new":                              "needs --member",
		"new --member a1":                  `--member "a1": want NAME=HOST`,
		"new --member ..=h":                "want a name",
		"new --member a1=h;x":              `addr "h;x:7100"`,
		"new --member a1=0.0.0.0":          `addr "0.0.0.0:7100"`,
		"new --member a1=h:0":              `addr "h:0"`,
		"new --member a1=h,b1=h":           "is the address of a1",
		"new --member a1=h,a1=i":           "a1",
		"new --member a1=h,b1=h:7400":      "admin API would listen at h:7400",
		"new --member a1=h --valid 0s":     "--valid 0s",
		"New --member a1=h":                "may not contain 'N'",
		"new -f shop/cluster.yaml -- true": "does not go with",
		". --member a1=h":                  "is not empty",
		"shop --member a1=h":               "already",
		"shop --member alpha=h":            "certificate of a1",
		"shop --operator ann":              "already",
		"shop --operator bob=root":         `access "root"`,
		"shop --operator ../bob":           "want a name",
		"shop --member b1=h --renew bob":   `--renew "bob"`,
		"shop -- true":                     "has a specification already",
	} {
		status, _, stderr := gendac(t, strings.Fields("init "+args)...)
		if status != exitUsage || !strings.Contains(stderr, want) {
			t.Errorf("init %s: %d %q, want status 2 and %q", args, status, stderr, want)
		}
		if !maps.Equal(before, filesBelow(t, ".")) {
			t.Fatalf("init %s has changed files", args)
		}
	}
}

func TestInitKeepsTheCommandAndProtectsTheKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	command := []string{"sh", "-c", "echo \"a: [b]\" # ü\n", "007"}
	mustInit(t, append([]string{"null", "--member", "01=fd00::1", "--"}, command...)...)
	s := spec.MustLoad("null/members/01/cluster.yaml")
	if got := s.Applications["null"].Command; !slices.Equal(got, command) || s.Members["01"].Addr != "[fd00::1]:7100" {
		t.Errorf("command %q, members %v", got, s.Members)
	}
	files := filesBelow(t, "null")
	for path, text := range files {
		if info, err := os.Stat(path); err != nil || info.Mode()&0o077 != 0 {
			t.Errorf("%s is open to others (%v)", path, err)
		}
		if path != "null/ca.key" && strings.Contains(text, files["null/ca.key"]) {
			t.Errorf("%s has the authority's key", path)
		}
	}
}

func TestInitAddsAndRenewsWithoutTouchingTheRest(t *testing.T) {
	const head, tail = "cluster: shop\nmembers: # ours\n    a1:\n\n        addr: alpha:7100\n", "\n# later\nmax_lost: 1\n"
	t.Chdir(t.TempDir())
	mustInit(t, "dir", "-f", write(t, head+"    b1: {addr: 'beta:7100'}\n"+tail), "--operator", "ann=viewer")
	before := filesBelow(t, "dir")
	mustInit(t, "dir", "--witness", "w1=a1", "--renew", "ann")
	after := filesBelow(t, "dir")
	for path, was := range before {
		want := was
		if strings.HasSuffix(path, "cluster.yaml") {
			want = strings.Replace(was, tail, "    w1: {addr: \"a1:7100\", witness: true}\n"+tail, 1)
		}
		if strings.HasSuffix(path, "ann/ask") {
			want = strings.Replace(was, "https://beta:7400", "https://beta:7400 https://a1:7400", 1)
		}
		if renewed := strings.HasSuffix(path, "ann/cert.pem") || strings.HasSuffix(path, "ann/key.pem"); renewed == (after[path] == want) {
			t.Errorf("%s:\n%s", path, after[path])
		}
	}
	for folder, want := range map[string][]string{"members/a1": {"a1", "alpha"}, "members/w1": {"w1"}, "operators/ann": {"viewer"}} {
		pair, err := tls.LoadX509KeyPair("dir/"+folder+"/cert.pem", "dir/"+folder+"/key.pem")
		if err != nil {
			t.Fatal(err)
		}
		if got := append(keyring.Members(pair.Leaf), keyring.Access(pair.Leaf)...); !slices.Equal(got, want) {
			t.Errorf("%s is valid for %q, want %q", folder, got, want)
		}
	}
}

func TestARenewalFollowsANewAddress(t *testing.T) {
	t.Chdir(t.TempDir())
	mustInit(t, "shop", "--member", "a1=old-host,b1=beta", "--operator", "ann")
	moved := strings.Replace(readPage(t, "shop/cluster.yaml"), "old-host", "new-host", 1)
	if err := os.WriteFile("shop/cluster.yaml", []byte(moved), 0o600); err != nil {
		t.Fatal(err)
	}
	mustInit(t, "shop", "--renew", "a1")
	files := filesBelow(t, "shop")
	for path, text := range files {
		if strings.Contains(text, "old-host") {
			t.Errorf("%s has the old address", path)
		}
	}
	for _, path := range []string{"members/a1/gendac.env", "members/a1/run", "operators/ann/ask"} {
		if !strings.Contains(files["shop/"+path], "new-host:7400") {
			t.Errorf("%s lacks the new address", path)
		}
	}
}

func TestInitMakesOneCertificateForAnOpenTypeAndNeedsNoAddresses(t *testing.T) {
	const file = "cluster: shop\nmembers: {a1: {}}\nmember_types: {worker: {open: true}}\n"
	t.Chdir(t.TempDir())
	mustInit(t, "dir", "-f", write(t, file))
	before := filesBelow(t, "dir")
	for path, want := range map[string]string{
		"dir/types/worker/run": " --type worker --discovery consul ", "dir/types/worker/gendac.env": " --type worker --discovery consul",
		"dir/members/a1/run": " --discovery consul --bind :7100 ", "dir/types/worker/cluster.yaml": file,
	} {
		if !strings.Contains(before[path], want) {
			t.Errorf("%s lacks %q:\n%s", path, want, before[path])
		}
	}
	for folder, want := range map[string][2][]string{"members/a1": {{"a1"}, nil}, "types/worker": {nil, {"worker"}}} {
		pair, err := tls.LoadX509KeyPair("dir/"+folder+"/cert.pem", "dir/"+folder+"/key.pem")
		if err != nil {
			t.Fatal(err)
		}
		if members, types := keyring.Members(pair.Leaf), keyring.Types(pair.Leaf); !slices.Equal(members, want[0]) || !slices.Equal(types, want[1]) {
			t.Errorf("%s is valid for the members %q and the types %q", folder, members, types)
		}
	}
	mustInit(t, "dir", "--renew", "worker")
	for path, is := range filesBelow(t, "dir") {
		if renewed := strings.HasSuffix(path, "worker/cert.pem") || strings.HasSuffix(path, "worker/key.pem"); renewed == (is == before[path]) {
			t.Errorf("%s:\n%s", path, is)
		}
	}
}
