// Package adminv1 is generated from the definition of the admin API, gendac.admin.v1, in cluster/admin/proto. So is
// docs/reference/api.md. Programs in Go use the Client of package admin, which has typed errors.
package adminv1

//go:generate sh -c "bin=$DOLLAR(mktemp -d) && go build -o $DOLLAR{bin} google.golang.org/protobuf/cmd/protoc-gen-go connectrpc.com/connect/v2/cmd/protoc-gen-connect-go && go build -o $DOLLAR{bin}/protoc-gen-apidoc ./apidoc && cd ../../../.. && PATH=$DOLLAR{bin}:$DOLLAR{PATH} protoc -I cluster/admin/proto --go_out=module=github.com/gendac/gendac:. --connect-go_out=module=github.com/gendac/gendac,package_suffix=:. --apidoc_out=docs/reference cluster/admin/proto/gendac/admin/v1/*.proto; failed=$DOLLAR?; rm -r $DOLLAR{bin}; exit $DOLLAR{failed}"
