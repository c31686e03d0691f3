//go:build !linux

package guard

// Init does nothing, since guards need Linux.
func Init() {}
