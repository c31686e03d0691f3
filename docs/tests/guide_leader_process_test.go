//go:build process

package tests

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheLockServersOfTheGuideRun(t *testing.T) {
	t.Parallel()
	target, err := filepath.Abs("locks/main.go")
	if err != nil {
		t.Fatal(err)
	}
	blocks := goBlock.FindAllStringSubmatch(readFile(t, "behaviours/guide-leader.md")+readFile(t, "behaviours/leader-callbacks.md"), -1)
	example := readFile(t, "../examples/locks/main.go")
	if !strings.Contains(example, blocks[0][1]) || strings.Count(example, "\n") > 40 {
		t.Error("the first program is not examples/locks, or that has over 40 lines")
	}
	dir := t.TempDir()
	file, overlay := filepath.Join(dir, "main.go"), filepath.Join(dir, "overlay.json")
	replaced, err := json.Marshal(map[string]any{"Replace": map[string]string{target: file}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{file: blocks[1][1], overlay: string(replaced)} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	program := exec.Command("go", "run", "-overlay", overlay, "./locks", "--print-spec")
	program.Stderr = t.Output()
	if out, err := program.Output(); err != nil || !strings.HasPrefix(string(out), "cluster: locks\n") {
		t.Errorf("the second program has printed %q: %v", out, err)
	}
}
