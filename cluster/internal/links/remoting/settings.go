package remoting

import (
	"context"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/keepalive"
)

const (
	maxMessage     = MaxBody + 64<<10 // bytes of one gRPC message to a member: one envelope may have MaxBody, several have batchBytes
	maxAnswer      = 64 << 10         // bytes of one gRPC message from the member that we have dialled: it says hardly anything there
	maxHeaders     = 16 << 10         // bytes of the headers of a stream, decoded
	keepaliveTime  = 10 * time.Second
	keepaliveReply = 3 * time.Second
	window         = 4 << 20 // bytes of a stream that are sent and not yet read
	inNetwork      = 1 << 20 // bytes of a connection in sockets and routers, whose queues control messages may share
	maxStreams     = 1       // per connection; a member uses one

	handshakeTimeout = 5 * time.Second // for the other end to speak the protocol: a busy peer answers late
)

// serverOptions and dialOptions are set on both ends alike. gRPC's defaults refuse messages over 4 MiB and notice no
// silent peer; and a client that pings more often than its server allows is cut off.
func serverOptions(creds porter) []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.Creds(creds),
		grpc.MaxRecvMsgSize(maxMessage), grpc.MaxSendMsgSize(maxAnswer), grpc.MaxHeaderListSize(maxHeaders),
		grpc.ForceServerCodecV2(newCodec()),
		grpc.InitialWindowSize(window), grpc.InitialConnWindowSize(inNetwork),
		grpc.ConnectionTimeout(handshakeTimeout), grpc.MaxConcurrentStreams(maxStreams), grpc.WaitForHandlers(true),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveTime, Timeout: keepaliveReply}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveTime / 2, PermitWithoutStream: true}),
	}
}

func dialOptions(creds porter, dial func(context.Context, string) (net.Conn, error)) []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithTransportCredentials(creds),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxAnswer), grpc.MaxCallSendMsgSize(maxMessage), grpc.ForceCodecV2(newCodec())),
		grpc.WithMaxHeaderListSize(maxHeaders), grpc.WithInitialWindowSize(maxAnswer), grpc.WithInitialConnWindowSize(maxAnswer),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: keepaliveTime, Timeout: keepaliveReply, PermitWithoutStream: true,
		}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{
				BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second,
			},
			MinConnectTimeout: handshakeTimeout,
		}),
		grpc.WithIdleTimeout(0),
		grpc.WithContextDialer(dial),
	}
}
