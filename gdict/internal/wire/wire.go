// Package wire is how gdict's operations, replies and snapshots look as bytes: in the log, on the way to the leader and
// in a snapshot. A released field is never renumbered and never gets another meaning.
//
// The decoder has to check versions, kinds and limits.
package wire

//go:generate sh -c "protoc --plugin=protoc-gen-go=$DOLLAR(go tool -n protoc-gen-go) -I gendac/gdict/v1=. --go_out=module=github.com/gendac/gendac/gdict/internal/wire:. *.proto"
