// Package wire defines the gRPC stream between two members. The encoding is a subset of Proto.Actor's remoting protocol of August 2024.
// It is defined here so that it does not change with the version of Proto.Actor that a program uses.
package wire

import (
	"context"

	"google.golang.org/grpc"
)

//go:generate sh -c "protoc --plugin=protoc-gen-go=$DOLLAR(go tool -n protoc-gen-go) -I gendac/remoting/v1=. --go_out=module=github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire:. *.proto"

const (
	service = "remote.Remoting"
	method  = "Receive"
)

type (
	// Client is the end of the member that dialled.
	Client = grpc.BidiStreamingClient[RemoteMessage, RemoteMessage]
	// Server is the end of the member that was dialled.
	Server = grpc.BidiStreamingServer[RemoteMessage, RemoteMessage]
)

// Open opens the stream. It ends with ctx.
func Open(ctx context.Context, conn *grpc.ClientConn) (Client, error) {
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/"+service+"/"+method)
	if err != nil {
		return nil, err
	}
	return &grpc.GenericClientStream[RemoteMessage, RemoteMessage]{ClientStream: stream}, nil
}

// Register makes s call serve for each stream.
func Register(s *grpc.Server, serve func(Server) error) {
	s.RegisterService(&grpc.ServiceDesc{ServiceName: service, Streams: []grpc.StreamDesc{{
		StreamName: method, ClientStreams: true, ServerStreams: true,
		Handler: func(_ any, stream grpc.ServerStream) error {
			return serve(&grpc.GenericServerStream[RemoteMessage, RemoteMessage]{ServerStream: stream})
		},
	}}}, nil)
}
