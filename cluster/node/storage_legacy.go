package node

import (
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// groupDir returns the directory of a group. Release 6af77ee named it differently if the group's name has capitals, ends in ".lock" or is
// very long. Such a directory stays in use, unless release 0969cec has started the group again under today's name.
func groupDir(data, group string, logger *slog.Logger) (string, error) {
	current, legacy := filepath.Join(data, pathName(group)), filepath.Join(data, url.PathEscape(group))
	if info, err := os.Stat(legacy); err != nil || !info.IsDir() || legacy == current || strings.Trim(group, ".") == "" {
		return current, nil
	}
	var owner disk.Owner
	err := disk.ReadFile(filepath.Join(legacy, "identity"), &owner, "")
	if err == nil && owner.Group != group { // the file system ignores case
		return current, nil
	}
	if _, missing := os.Stat(current); !errors.Is(missing, os.ErrNotExist) {
		logger.Error("a group has a second directory, of an older release, which is not used", slog.String("group", group), slog.String("directory", legacy))
		return current, nil
	}
	if err != nil {
		return "", fmt.Errorf("node: DataDir: %w", err)
	}
	return legacy, nil
}
