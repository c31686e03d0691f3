//go:build process

package tests

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestTheLockServersOfTheGuideRun(t *testing.T) {
	t.Parallel()
	target, err := filepath.Abs("locks/main.go")
	if err != nil {
		t.Fatal(err)
	}
	blocks := goBlock.FindAllStringSubmatch(readFile(t, "behaviours/guide-leader.md"), -1)
	for i, want := range []string{"granted to 1 of 20\nlocks held: 1\n", "granted to 1 of 20\n"} {
		dir := t.TempDir()
		file, overlay := filepath.Join(dir, "main.go"), filepath.Join(dir, "overlay.json")
		replaced, err := json.Marshal(map[string]any{"Replace": map[string]string{target: file}})
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{file: blocks[i][1], overlay: string(replaced)} {
			if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		program := exec.Command("go", "run", "-overlay", overlay, "./locks")
		program.Stderr = t.Output()
		if out, err := program.Output(); err != nil || string(out) != want {
			t.Errorf("program %d has printed %q, want %q: %v", i+1, out, want, err)
		}
	}
}
