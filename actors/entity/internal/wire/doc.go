// Package wire has the messages between the caller of an entity and its unit.
package wire

//go:generate sh -c "protoc --plugin=protoc-gen-go=$DOLLAR(go tool -n protoc-gen-go) -I gendac/entity/v1=. --go_out=module=github.com/gendac/gendac/actors/entity/internal/wire:. *.proto"
