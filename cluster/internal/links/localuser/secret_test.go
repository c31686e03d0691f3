package localuser

import (
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func TestProcessesThatStartTogetherGetOneSecretThatNobodyElseReads(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	got := make([]string, 8)
	var all sync.WaitGroup
	for i := range got {
		all.Go(func() { got[i] = rig.Must(Secret()) })
	}
	all.Wait()
	for _, secret := range got {
		if len(secret) < 24 || secret != StoredSecret() {
			t.Fatalf("got %q", got)
		}
	}
	if mode, files := rig.Must(os.Stat(SecretFile())).Mode(), rig.Must(os.ReadDir(filepath.Dir(SecretFile()))); mode != 0o600 || len(files) != 1 {
		t.Errorf("its mode is %v, and the directory has %v", mode, files)
	}
}
