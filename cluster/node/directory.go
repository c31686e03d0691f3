package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

const lookAtDirectoryEvery = 2 * time.Second

// A directoryWatch notices that the data directory was removed or replaced. The member's open files still take writes then, which are
// lost when it ends.
type directoryWatch struct{ lost atomic.Pointer[admin.Alarm] }

// start looks at the lock file of the cluster's group until done is closed. That file stays open, so no other gets its inode.
func (w *directoryWatch) start(dir string, done <-chan struct{}, log *slog.Logger) {
	path := filepath.Join(dir, pathName(clusterGroup)+lockSuffix)
	opened, err := os.Stat(path)
	if dir == "" || err != nil {
		return
	}
	go func() {
		for !isGone(path, opened) {
			select {
			case <-time.After(lookAtDirectoryEvery):
			case <-done:
				return
			}
		}
		text := model.AlarmDirectoryGone + ": " + dir + " was removed, moved or replaced: this member's copy of the state may end with its process"
		log.Error("the data directory is gone", slog.String("directory", dir))
		w.lost.Store(new(admin.Alarm{Name: model.AlarmDirectoryGone, Since: time.Now(), Text: text}.Declared()))
	}()
}

func isGone(path string, opened fs.FileInfo) bool {
	now, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist) || (err == nil && !os.SameFile(now, opened))
}

func (w *directoryWatch) alarms() []admin.Alarm {
	if alarm := w.lost.Load(); alarm != nil {
		return []admin.Alarm{*alarm}
	}
	return nil
}
