package typed

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"weak"
)

// entitiesRoot begins the keys of package entity, which shares the dictionary.
const entitiesRoot = "entity/"

// maxNames bounds the memory of a program that makes a name for each user or order. Further names are compared, but not remembered.
const maxNames = 1 << 16

// names are the names that this process has used in one dictionary. The key "b/k" of "a" and the key "k" of "a/b" are the same entry, and
// nothing that is stored says whose it is. So no two names may nest.
type names struct {
	mu    sync.Mutex
	used  map[string]bool
	below map[string]string // a used name, by each of its parts before a slash
}

var namesByDictionary sync.Map // *names by a weak pointer to the dictionary or its client

// namesOf returns new names each time for a client that is no pointer, since that has no identity.
func namesOf(to Writer) *names {
	v := reflect.ValueOf(to)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return &names{}
	}
	address := (*byte)(v.UnsafePointer())
	key := weak.Make(address)
	known, has := namesByDictionary.Load(key)
	if !has {
		known, has = namesByDictionary.LoadOrStore(key, &names{})
	}
	if !has {
		runtime.AddCleanup(address, func(key weak.Pointer[byte]) { namesByDictionary.Delete(key) }, key)
	}
	return known.(*names)
}

// use returns an error if a name nests with one that was used before.
func (n *names) use(name string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.used[name] {
		return nil
	}
	if inner, has := n.below[name]; has {
		return errNested(name, inner)
	}
	var parents []string
	for rest := name; strings.Contains(rest, "/"); {
		rest = rest[:strings.LastIndexByte(rest, '/')]
		if n.used[rest] {
			return errNested(rest, name)
		}
		parents = append(parents, rest)
	}
	if len(n.used) == maxNames {
		return nil
	}
	if n.used == nil {
		n.used, n.below = map[string]bool{}, map[string]string{}
	}
	n.used[name] = true
	for _, parent := range parents {
		n.below[parent] = name
	}
	return nil
}

func errNested(outer, inner string) error {
	return fmt.Errorf("typed: the name %.64q lies within %.64q, which would read and erase its entries: rename one of them", inner, outer)
}
