// Package wire has the messages between the caller of an entity and its unit.
package wire

//go:generate sh -c "bin=$DOLLAR(mktemp -d) && go build -o $DOLLAR{bin} google.golang.org/protobuf/cmd/protoc-gen-go && PATH=$DOLLAR{bin}:$DOLLAR{PATH} protoc --go_out=. --go_opt=paths=source_relative *.proto; rm -r $DOLLAR{bin}"
