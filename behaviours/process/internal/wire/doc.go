// Package wire holds the messages that package process exchanges with itself on other members.
package wire

//go:generate sh -c "protoc --plugin=protoc-gen-go=$DOLLAR(go tool -n protoc-gen-go) -I gendac/process/wire/v1=. --go_out=module=github.com/gendac/gendac/behaviours/process/internal/wire:. *.proto"
