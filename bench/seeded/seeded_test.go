package seeded

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryPropertyTestIsSeeded(t *testing.T) {
	const root = "../.."
	checks, seeded := map[string]bool{}, map[string]bool{}
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != root && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(path)
		dir := filepath.Dir(path)
		checks[dir] = checks[dir] || bytes.Contains(text, []byte("rapid.Check("))
		seeded[dir] = seeded[dir] || bytes.Contains(text, []byte(`/bench/seeded"`))
		return err
	})
	if err != nil || !checks[filepath.Join(root, "cluster", "internal", "control", "planner")] {
		t.Fatalf("the planner's property tests were not found: %v", err)
	}
	for dir, has := range checks {
		if has && !seeded[dir] {
			t.Errorf("%s has property tests, and does not import bench/seeded", dir)
		}
	}
}
