// Package entitydata is not for users, and may change in any release. It is the contract between the dictionary and the entities that lets a
// thin member pay only for its own entities.
//
// The keys of entities are of two sorts. Data is the state, the replies and the messages of single entities: a thin member asks the leader
// for data, through a Remote. The catalog is the rest, such as claims: a thin member follows the catalog. The entities hand in a Layout
// that tells the two apart.
package entitydata

// A Layout knows the keys and values of entities. All members must have the same.
type Layout interface {
	// Root begins all keys of entities.
	Root() string
	// FolderOf returns the prefix, ending in a slash, of the folder of data that has a key; "" if the key is no data.
	FolderOf(key string) string
	// Describe says in the plural what such a folder holds; "" for any other prefix.
	Describe(prefix string) string
	// MayHaveData reports whether a key that begins with a prefix can be data.
	MayHaveData(prefix string) bool
	// StateHash hashes the key of an entity's state.
	StateHash(key string) (hash uint64, isState bool)
	// Select returns what is sent of an entry's value, and whether the entry is sent.
	Select(f *Filter, key string, value []byte) (sent []byte, isSelected bool)
	// Skipper returns a function for the ascending keys of one page. That returns the key at which to go on instead of a key, or "".
	Skipper(f *Filter) func(key string) string
}

// None is the layout of a dictionary without entities.
var None Layout = none{}

type none struct{}

func (none) Root() string                    { return "" }
func (none) FolderOf(string) string          { return "" }
func (none) Describe(string) string          { return "" }
func (none) MayHaveData(string) bool         { return false }
func (none) StateHash(string) (uint64, bool) { return 0, false }

func (none) Select(_ *Filter, _ string, value []byte) ([]byte, bool) { return value, true }

func (none) Skipper(*Filter) func(string) string { return func(string) string { return "" } }

// SkipData is like a Skipper that leaves out all data.
func SkipData(l Layout) func(key string) string {
	return func(key string) string {
		if folder := l.FolderOf(key); folder != "" {
			return After(folder)
		}
		return ""
	}
}

// After returns the least key beyond all that begin with a prefix which ends in a slash.
func After(prefix string) string { return prefix[:len(prefix)-1] + "0" }
