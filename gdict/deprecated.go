package gdict

import "io"

//go:generate go run ./internal/bundle

// A Source has a dictionary.
//
// Deprecated: Pass the *Dict to typed.Of.
type Source interface{ Dict() *Dict }

// Dict returns d, so that it is a Source.
//
// Deprecated: Use d itself.
func (d *Dict) Dict() *Dict { return d }

// Of returns the typed entries under name.
//
// Deprecated: Use typed.Of.
func Of[K, V any](source Source, name string, codecs ...Codecs[K, V]) *Typed[K, V] {
	return typed_Of(source.Dict(), name, codecs...)
}

// OfLists is Of for lists.
//
// Deprecated: Use typed.OfLists.
func OfLists[K, E any](source Source, name string, codecs ...Codecs[K, E]) *Lists[K, E] {
	return typed_OfLists(source.Dict(), name, codecs...)
}

// Export writes a backup of the entries for which keep is true, or of all if keep is nil.
//
// Deprecated: Use backup.Export.
func (v View) Export(w io.Writer, keep func(Entry) bool) (entries int, err error) {
	return backup_Export(w, v, keep)
}
