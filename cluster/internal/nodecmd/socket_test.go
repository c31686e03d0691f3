package nodecmd

import (
	"os"
	"path/filepath"
	"testing"
)

// TestEachUserHasASocketOfItsOwn, and systemd gives one to a service.
func TestEachUserHasASocketOfItsOwn(t *testing.T) {
	for _, c := range []struct {
		user          int
		runtime, want string
	}{
		{0, "/run/user/0", "/run/gendac"},
		{1000, "/run/user/1000", "/run/user/1000/gendac"},
		{1000, "", "/home/ann/.local/run/gendac"},
		{1000, "relative", "/home/ann/.local/run/gendac"},
	} {
		t.Setenv("HOME", "/home/ann")
		t.Setenv("XDG_RUNTIME_DIR", c.runtime)
		if got := userDir(c.user); got != c.want {
			t.Errorf("user %d with %q: %s, want %s", c.user, c.runtime, got, c.want)
		}
	}
	dir := filepath.Join(t.TempDir(), "gendac")
	t.Setenv("RUNTIME_DIRECTORY", dir+":/run/other")
	if got := ownSocket(); got != "unix:"+dir+"/admin.sock" {
		t.Errorf("a service has %s", got)
	}
	if err := makeSocketDir([]string{"127.0.0.1:0"}); err != nil || exists(dir) {
		t.Errorf("a directory was made that nobody needs: %v", err)
	}
	if err := makeSocketDir([]string{ownSocket()}); err != nil || !exists(dir) {
		t.Errorf("no directory: %v", err)
	}
	if err := os.Chmod(dir, 0o700); err != nil {
		t.Fatal(err)
	}
}
