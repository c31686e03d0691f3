// Package wire is what members of a group say to each other and write into their log.
package wire

//go:generate sh -c "protoc --plugin=protoc-gen-go=$DOLLAR(go tool -n protoc-gen-go) -I gendac/genleader/v1=. --go_out=module=github.com/gendac/gendac/behaviours/genleader/internal/wire:. *.proto"
