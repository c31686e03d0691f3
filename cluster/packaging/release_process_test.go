//go:build process && linux

package main

import (
	"bytes"
	"debug/elf"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"

	"github.com/gendac/gendac/bench/rig"
)

const suffix = "_1.2.3_" + runtime.GOARCH

var (
	patience  = rig.Patience{Within: 30 * time.Second, Every: 100 * time.Millisecond}
	tested    = release{version: "1.2.3", commit: strings.Repeat("ab", 20), at: time.Unix(1e9, 0).UTC()}
	buildOnce = sync.OnceValues(func() (artifacts, error) { return tested.build([]string{runtime.GOARCH}) })
)

func built(t *testing.T) artifacts {
	t.Helper()
	all, err := buildOnce()
	rig.Check(t, err)
	return all
}

func needNamespaces(t *testing.T) {
	t.Helper()
	rig.Need(t, "root, and unshare of util-linux", exec.Command("unshare", "--mount", "--pid", "--fork", "true").Run())
}

func TestASecondBuildHasTheSameBytes(t *testing.T) {
	first := built(t)
	time.Sleep(time.Second) // archives count time in seconds
	t.Setenv("GOAMD64", "v3")
	t.Setenv("GOFLAGS", "-tags=other")
	second, err := tested.build([]string{runtime.GOARCH})
	rig.Check(t, err)
	if a, b := first["SHA256SUMS"], second["SHA256SUMS"]; !bytes.Equal(a, b) {
		t.Errorf("first:\n%ssecond:\n%s", a, b)
	}
	checkout, err := filepath.Abs(top)
	rig.Check(t, err)
	if bytes.Contains(first["gendac"+suffix], []byte("\x00"+checkout+"/cluster/")) {
		t.Errorf("the binary has the path of the checkout, %s", checkout)
	}
}

func TestTheBinaryIsStaticAndSaysWhatItIsMadeOf(t *testing.T) {
	all, dir := built(t), t.TempDir()
	rig.Check(t, all.write(dir))
	binary, err := elf.NewFile(bytes.NewReader(all["gendac"+suffix]))
	rig.Check(t, err)
	if binary.Section(".interp") != nil {
		t.Error("the binary needs a dynamic linker")
	}
	said, err := output(dir, nil, "sh", "-c", "sha256sum --check --quiet SHA256SUMS && ./gendac"+suffix+" version")
	if !regexp.MustCompile(`^gendac v1.2.3 commit (ab){6} protocol [1-9]\d* go`).MatchString(said) {
		t.Errorf("version: %q, %v", said, err)
	}
	var bom cdx.BOM
	rig.Check(t, json.Unmarshal(all["gendac"+suffix+".cdx.json"], &bom))
	if !slices.ContainsFunc(*bom.Components, func(c cdx.Component) bool {
		return strings.HasPrefix(c.PackageURL, "pkg:golang/go.etcd.io/raft/v3@v3.")
	}) {
		t.Errorf("the SBOM lacks raft: %v", *bom.Components)
	}
	for _, c := range (*bom.Components)[1:] {
		if !bytes.Contains(all["gendac"+suffix+".licences.txt"], []byte("==== "+c.Name+":")) {
			t.Errorf("no licence of %s", c.Name)
		}
	}
}

func TestTheVersionComesFromTheCommit(t *testing.T) {
	dir := t.TempDir()
	env := []string{"GIT_CONFIG_GLOBAL=/dev/null", "GIT_COMMITTER_DATE=2030-01-02T03:04:05Z"}
	for _, step := range [][2]string{
		{"git init && git -c user.name=a -c user.email=a@example.net commit --allow-empty -m a", `^0.0.0-20300102030405.g\w{12}$`},
		{"git tag v1.2.0-rc.1", `^1.2.0-rc.1$`},
		{"touch new.go", `^0.0.0-.*\.dirty$`},
	} {
		_, err := output(dir, env, "sh", "-c", step[0])
		rig.Check(t, err)
		if r, err := describe(dir, ""); err != nil || !regexp.MustCompile(step[1]).MatchString(r.version) {
			t.Errorf("after %s: %q, %v", step[0], r.version, err)
		}
	}
	if _, err := describe(dir, "1.0/x"); err == nil {
		t.Error("a version with a slash is accepted")
	}
}
