package postgres

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// After a clone has failed, the next waits twice as long as the last, within these bounds: each one reads the whole primary.
const (
	firstClonePause = 2 * time.Second
	maxClonePause   = 5 * time.Minute
)

// A backoff spaces the clones that follow a failed one.
type backoff struct {
	pause time.Duration
	until time.Time
	cause error
}

// home returns where the data directory really is. Its successor is made, and its predecessor kept, beside that place.
func (s site) home() string {
	target, err := os.Readlink(s.path("data"))
	if err != nil {
		return s.path("data")
	}
	if filepath.IsAbs(target) {
		return filepath.Clean(target)
	}
	return s.path(target)
}

// replaceable says why a new data directory could not take the place of the present one.
func (s site) replaceable() error {
	home := s.home()
	entries, _ := os.ReadDir(home) // it may not exist
	switch {
	case recipe.IsMountPoint(home):
		return fmt.Errorf("%s is a mount point, and cannot be replaced: mount the volume at %s, with the files in data", home, s.Directory)
	case len(entries) > 0 && !s.hasData():
		return fmt.Errorf("%s is neither empty nor a data directory", home)
	case s.hasData() && recipe.Exists(home+".old"):
		return fmt.Errorf("remove %s.old, so that the present data can take its place", home)
	}
	return nil
}

// reclone gives a standby's data up at an operator's request. The data stays in place until the new clone is whole. The request names the
// active, because a member does not tell a standby to follow that would lose data by it.
func (k *keeper) reclone(ctx context.Context, r request) error {
	switch own := recipe.Own().Member; {
	case r.Member != own:
		return fmt.Errorf("this machine has the database of %s, and the member that was asked is %s", own, r.Member)
	case k.view().primary:
		return errors.New("this server is the primary: only a standby can be cloned")
	case !r.Active.Elsewhere():
		return errors.New("there is no primary to clone")
	}
	if err := k.replaceable(); err != nil {
		return err
	}
	if _, err := k.lookAt(ctx, r.Active.Host); err != nil {
		return fmt.Errorf("asking %s: %w", r.Active.Member, err)
	}
	if _, err := k.matching(ctx, r.Active.Host); err != nil {
		return err
	}
	k.cloning = backoff{}
	if err := k.abandon("an operator has asked for it"); err != nil {
		return err
	}
	return k.follow(r.Active)
}

// clone copies the primary. Data that is here becomes data.old, of which there is only one.
func (k *keeper) clone(ctx context.Context, active recipe.Activation) error {
	if err := k.replaceable(); err != nil {
		return err
	}
	if time.Now().Before(k.cloning.until) {
		return k.cloning.cause
	}
	if _, err := k.lookAt(ctx, active.Host); err != nil {
		return fmt.Errorf("asking %s: %w", active.Member, err)
	}
	cloner, err := k.matching(ctx, active.Host)
	if err != nil {
		return err
	}
	k.say("cloning " + active.Member)
	mappings, err := k.mapTablespaces(ctx, active.Host)
	if err == nil {
		args := []string{"--checkpoint=fast", "--wal-method=stream", "--no-password", "--no-manifest", "--dbname", k.conninfo(active.Host)}
		err = cloner.create(ctx, "pg_basebackup", append(args, mappings...)...)
	}
	if err != nil && ctx.Err() == nil {
		pause := min(max(2*k.cloning.pause, firstClonePause), maxClonePause)
		k.cloning = backoff{pause, time.Now().Add(pause), fmt.Errorf("the next clone follows after %v: %w", pause, err)}
		return k.cloning.cause
	} else if err != nil {
		return err
	}
	k.cloning = backoff{}
	return k.copiedFrom(active)
}

// copiedFrom notes that a clone or a rewind has made the data the active's.
func (k *keeper) copiedFrom(active recipe.Activation) error {
	return k.change(func(f *facts) { f.memory = memory{Heard: f.Heard, Upstream: active.Host, Copied: true, Sealed: true} })
}

const (
	tablespaceQuery = `select coalesce(json_agg(l), '[]') from pg_tablespace, pg_tablespace_location(oid) l where l like '/%'`
	// clonePrefix begins the name of a directory that holds one clone's copy of a tablespace.
	clonePrefix = "gendac-clone-"
	// unfinished is the file in run that lists those directories while no server has run on them.
	unfinished = "tablespaces.json"
)

// mapTablespaces returns the arguments that give each tablespace a new directory within its location. The former data keeps its own.
func (s site) mapTablespaces(ctx context.Context, host string) (args []string, err error) {
	out, err := s.askPeer(ctx, host, tablespaceQuery)
	if err != nil {
		return nil, err
	}
	var locations, leftovers, targets []string
	if err := errors.Join(json.Unmarshal([]byte(out), &locations), s.readDispensable(unfinished, &leftovers)); err != nil {
		return nil, err
	}
	for _, leftover := range leftovers {
		if err := os.RemoveAll(leftover); err != nil {
			return nil, err
		}
	}
	escape := strings.NewReplacer("=", `\=`).Replace
	for _, location := range locations {
		base := location
		if strings.HasPrefix(filepath.Base(base), clonePrefix) {
			base = filepath.Dir(base)
		}
		target := filepath.Join(base, clonePrefix+strings.ToLower(rand.Text()[:8]))
		targets = append(targets, target)
		args = append(args, "--tablespace-mapping="+escape(location)+"="+escape(target))
	}
	return args, s.writeJSON(unfinished, targets)
}

// create has a tool make a data directory, which gets its name when it is whole.
func (s site) create(ctx context.Context, tool string, args ...string) error {
	if err := s.replaceable(); err != nil {
		return err
	}
	home := s.home()
	if err := os.RemoveAll(home + ".new"); err != nil { // no server has ever run on it
		return err
	}
	if _, err := s.tool(ctx, tool, append(args, "--pgdata", home+".new")...); err != nil {
		return err
	}
	if err := errors.Join(recipe.Seal(home+".new"), s.writeJSON(unfinished, nil)); err != nil {
		return err
	}
	if s.hasData() {
		if err := recipe.Rename(home, home+".old"); err != nil {
			return err
		}
	} else if err := os.Remove(home); err != nil && !errors.Is(err, fs.ErrNotExist) { // only if it is empty
		return err
	}
	return recipe.Rename(home+".new", home)
}
