package remoting

import (
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

// The bytes and the method name are those of released members. They must never change.
func TestTheWireIsThatOfReleasedMembers(t *testing.T) {
	for data, want := range map[string]*wire.RemoteMessage{
		"\x12\x11\x12\x0f\x0a\x08stranger\x12\x03h:1": connectRequest("h:1"),
		"\x1a\x04\x12\x02id":                          {MessageType: &wire.RemoteMessage_ConnectResponse{ConnectResponse: &wire.ConnectResponse{MemberId: "id"}}},
		"\x0a\x38\x0a\x1agendac.process.v1.Envelope\x12\x15\x0a\x0b127.0.0.1:1\x12\x06gendac\x1a\x03\x12\x01x": batchOf(envelopeType, ShellName, []byte("x"), nil),
	} {
		if got := decoded(t, data); !proto.Equal(got, want) {
			t.Errorf("%q decodes to %v, want %v", data, got, want)
		}
	}
	conn, err := grpc.NewClient("passthrough:///"+startNode(t, Config{Name: "a"}).Addr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	stream, err := conn.NewStream(within(t), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/remote.Remoting/Receive")
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.SendMsg(connectRequest("127.0.0.1:1")); err != nil {
		t.Fatal(err)
	}
	var answer wire.RemoteMessage
	if err := stream.RecvMsg(&answer); err != nil || answer.GetConnectResponse() == nil {
		t.Fatalf("answered %v, %v", &answer, err)
	}
}
