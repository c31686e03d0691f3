package fitness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/gdict"
)

const (
	contentsLast = time.Minute // for how long a description counts, unless the size changes by a twentieth of the limit
	shownFolders = 3
)

// Contents says what fills a dictionary. That takes a look at every entry, so it keeps its answer for a while. The zero value is ready.
type Contents struct {
	mu   sync.Mutex
	at   time.Time
	used uint64
	text string
}

// Describe names the largest folders of a dictionary that is nearly full, and returns "" for any other.
func (c *Contents) Describe(view gdict.View, now time.Time) string {
	used, limit := view.Bytes()
	local := view.OnlyFollowed()
	switch {
	case !isNearlyFull(used, limit):
		return ""
	case local.Size() < view.Size():
		return "a server says what fills it"
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if now.Sub(c.at) >= contentsLast || max(used, c.used)-min(used, c.used) > limit/20 {
		var texts []string
		for _, f := range largestFolders(local) {
			texts = append(texts, f.String())
		}
		c.at, c.used, c.text = now, used, "most of it is "+strings.Join(texts, ", ")
	}
	return c.text
}

// A folder is the keys up to their first slash, or one sort of keys of a group of entities.
type folder struct {
	prefix      string // empty for the keys without a slash
	keys, bytes int
}

func (f folder) String() string {
	if f.prefix == "" {
		return fmt.Sprintf("%d KiB in %d keys without a slash", f.bytes>>10, f.keys)
	}
	return fmt.Sprintf("%d KiB in %d %s under %.100q", f.bytes>>10, f.keys, cmp.Or(entitylayout.Keys{}.Describe(f.prefix), "keys"), f.prefix)
}

func folderOf(key string) string {
	if data := (entitylayout.Keys{}).FolderOf(key); data != "" {
		return data
	}
	return key[:strings.IndexByte(key, '/')+1]
}

// largestFolders needs little memory, because the keys of a folder follow each other. Only two folders have others in between.
func largestFolders(view gdict.View) (largest []folder) {
	rank := func(f folder) {
		if f.keys > 0 {
			largest = append(largest, f)
			slices.SortStableFunc(largest, func(a, b folder) int { return b.bytes - a.bytes })
			largest = largest[:min(len(largest), shownFolders)]
		}
	}
	current, plain, catalog := folder{}, folder{}, folder{prefix: entitylayout.Root}
	for e := range view.All() {
		f := &current
		switch prefix := folderOf(e.Key); prefix {
		case plain.prefix:
			f = &plain
		case catalog.prefix:
			f = &catalog
		case current.prefix:
		default:
			rank(current)
			current = folder{prefix: prefix}
		}
		f.keys++
		f.bytes += len(e.Key) + len(e.Value) + entitylayout.EntryCost
	}
	rank(current)
	rank(plain)
	rank(catalog)
	return largest
}
