package node

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

func TestAGroupKeepsTheDirectoryOfTheFirstRelease(t *testing.T) {
	for _, group := range []string{"Shop", "a.lock", strings.Repeat("x", maxPathName+1)} {
		data := t.TempDir()
		for _, name := range []string{group, pathName(group)} { // as 6af77ee made it, then as 0969cec did
			want := filepath.Join(data, name)
			s, err := disk.Open(want, disk.Owner{Cluster: "c", Group: group, Member: "a"}, 1)
			if err == nil {
				err = s.Close()
			}
			if err != nil {
				t.Fatal(err)
			}
			if got, err := groupDir(data, group, slog.New(slog.DiscardHandler)); got != want {
				t.Errorf("%s: %s (%v), want %s", group, got, err, want)
			}
		}
	}
}
