package tests

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/long"
)

var goBlock = regexp.MustCompile("(?ms)^```go\n(.*?)^```$")

// TestEverySectionOfTheGuidesIsAProgram compiles the code of each section, as somebody would who pastes its blocks.
func TestEverySectionOfTheGuidesIsAProgram(t *testing.T) {
	long.Test(t)
	for guide, sections := range map[string]int{"behaviours/guide-behaviours.md": 4, "applications/guide-cluster.md": 3, "operate/wishes.md": 1, "behaviours/guide-system.md": 1, "behaviours/guide-leader.md": 1, "behaviours/leader-callbacks.md": 1, "applications/app-actors.md": 1, "entities/from-protoactor.md": 1, "applications/fencing.md": 1, "applications/testing.md": 1} {
		t.Run(guide, func(t *testing.T) { compileSections(t, readFile(t, guide), sections) })
	}
}

// compileSections wants at least so many of them to have code.
func compileSections(t *testing.T, text string, least int) {
	t.Helper()
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	replaced := map[string]string{} // files that are there for the compiler only
	args := []string{"list", "-export", "-overlay", filepath.Join(dir, "overlay.json")}
	for i, section := range strings.Split(text, "\n## ") {
		var code strings.Builder
		for _, block := range goBlock.FindAllStringSubmatch(section, -1) {
			code.WriteString(block[1] + "\n")
		}
		if code.Len() == 0 {
			continue
		}
		if !strings.Contains(code.String(), "func main()") { // a test file
			code.WriteString("func main() {}\n")
		}
		pkg, file := fmt.Sprintf("guide%d", i), filepath.Join(dir, fmt.Sprintf("%d.go", i))
		if err := os.WriteFile(file, []byte(code.String()), 0o600); err != nil {
			t.Fatal(err)
		}
		replaced[filepath.Join(here, pkg, "main.go")] = file
		args = append(args, "./"+pkg)
	}
	if len(replaced) < least {
		t.Fatalf("only %d sections have code", len(replaced))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "overlay.json"), overlay, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestTheTestInTheGuideRuns runs what the first section of testing.md tells the reader to put into a file.
func TestTheTestInTheGuideRuns(t *testing.T) {
	long.Test(t)
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	section := strings.Split(readFile(t, "applications/testing.md"), "\n## ")[1]
	dir := t.TempDir()
	file, overlay, program := filepath.Join(dir, "till.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "till.test")
	replaced, err := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(here, "till", "till_test.go"): file}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{file: goBlock.FindStringSubmatch(section)[1], overlay: string(replaced)} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", program, "./till").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	test := exec.Command(program, "-test.v", "-test.timeout", "5m")
	test.Env = append(os.Environ(), "GENDACTEST_SEEDS=3")
	if out, err := test.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: TestTillUnderFaults") {
		t.Errorf("%v\n%s", err, out)
	}
}
