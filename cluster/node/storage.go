package node

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/join"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// directory is the assembly.Storage of a member with a data directory.
type directory struct {
	*disk.Store // of the cluster's own group
	node        *Node
}

// Log implements assembly.Storage.
func (d directory) Log() genleader.Storage { return d.node.telemetry.Storage(d.Store) }

// Open implements assembly.Storage.
func (d directory) Open(group string) (genleader.Storage, error) {
	opened, err := d.node.openStore(group)
	if err != nil {
		return nil, err
	}
	return opened, nil
}

// KeepSpecification implements assembly.Storage.
func (d directory) KeepSpecification(s *store.Specification) error {
	return d.Hold(func() error { return join.Keep(filepath.Join(d.node.cfg.DataDir, keptName), s) })
}

// openStorage opens what an earlier process of this member has kept, or begins it. A member that keeps its state in memory has none.
func (n *Node) openStorage() (assembly.Storage, error) {
	if n.cfg.DataDir == "" {
		return nil, nil
	}
	opened, err := n.openStore(clusterGroup)
	if err != nil {
		return nil, err
	}
	return directory{opened, n}, nil
}

// checkFirstSpec holds the specification of a member without state to the rules for a new one, since the member may found a cluster with it.
func (c *Config) checkFirstSpec() error {
	_, err := os.Stat(filepath.Join(c.DataDir, pathName(clusterGroup)))
	if hasState := c.DataDir != "" && err == nil; hasState || c.joined {
		return nil
	}
	return c.Spec.CheckNew(nil)
}

func (n *Node) openStore(group string) (*disk.Store, error) {
	owner := disk.Owner{Cluster: n.cfg.Spec.Cluster, Group: group, Member: n.cfg.Name}
	dir, err := groupDir(n.cfg.DataDir, group, n.cfg.Logger)
	if err != nil {
		return nil, err
	}
	store, err := disk.Open(dir, owner, 1+rand.Uint64N(math.MaxInt64))
	if err != nil {
		return nil, fmt.Errorf("node: DataDir: %w", err)
	}
	if repaired := store.Repaired(); repaired != "" {
		n.cfg.Logger.Warn("storage repaired", slog.String("group", group), slog.String("repaired", repaired))
	}
	return store, nil
}

// maxPathName leaves room for lockSuffix in the 255 bytes that a file's name may have.
const maxPathName = 240

// lockSuffix is what the storage puts behind the name of a directory for the name of its lock.
const lockSuffix = ".lock"

// pathName is one element of a path for a name: another one for each name, also on a file system that takes "Shop" and
// "shop" for the same, never "." or "..", never the name of another one's lock, and not too long for a file. In what
// url.PathEscape makes, '.' and letters are never escaped, two hex digits follow every '%', and there is no '!', so what
// is made here differently cannot be made there.
func pathName(name string) string {
	escaped := url.PathEscape(name)
	switch {
	case strings.Trim(name, ".") == "":
		escaped = strings.ReplaceAll(name, ".", "%2E")
	case strings.HasSuffix(name, lockSuffix):
		escaped = strings.TrimSuffix(escaped, lockSuffix) + "%2E" + lockSuffix[1:]
	}
	escaped = oneCase(escaped)
	if len(escaped) <= maxPathName {
		return escaped
	}
	digest := sha256.Sum256([]byte(name))
	return escaped[:maxPathName/2] + "%x" + hex.EncodeToString(digest[:])
}

// oneCase writes each capital letter as '!' and its small letter, as Go's module cache does. The hex digits behind a '%'
// are capitals always, and stay.
func oneCase(escaped string) string {
	var b strings.Builder
	for i := 0; i < len(escaped); i++ {
		switch c := escaped[i]; {
		case c == '%':
			b.WriteString(escaped[i : i+3])
			i += 2
		case c >= 'A' && c <= 'Z':
			b.WriteByte('!')
			b.WriteByte(c - 'A' + 'a')
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}
