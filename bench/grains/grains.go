package main

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	protocluster "github.com/asynkron/protoactor-go/cluster"                 //nolint:depguard // the peer that is measured
	"github.com/asynkron/protoactor-go/cluster/clusterproviders/automanaged" //nolint:depguard // the peer that is measured
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"      //nolint:depguard // the peer that is measured
	"github.com/asynkron/protoactor-go/remote"
	"github.com/labstack/echo"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/bench/internal/remotetls"
)

// refresh is how often automanaged.New looks for members.
const refresh = 2 * time.Second

// A grain has no generated code around it, which would encode each message once more.
type grain struct{ sum int64 }

func (g *grain) Receive(ctx actor.Context) {
	if req, is := ctx.Message().(*wrapperspb.Int64Value); is {
		g.sum += req.GetValue()
		ctx.Respond(wrapperspb.Int64(g.sum))
	}
}

func startGrains(ctx context.Context, number int, addrs, discovery []string) (map[string]operation, error) {
	own, err := netip.ParseAddrPort(addrs[number])
	if err != nil {
		return nil, err
	}
	// The provider's own server would listen on all addresses of the machine.
	server := echo.New()
	server.HideBanner, server.HidePort = true, true
	if server.Listener, err = net.Listen("tcp", discovery[number]); err != nil {
		return nil, err
	}
	host, port, found := own.Addr().String(), int(own.Port()), server.Listener.Addr().(*net.TCPAddr).Port
	var options []remote.ConfigOption
	if secret := os.Getenv("GENDAC_SECRET"); secret != "" {
		if options, err = remotetls.Options(secret); err != nil {
			return nil, err
		}
	}
	system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
	kind := protocluster.NewKind("counter", actor.PropsFromProducer(func() actor.Actor { return &grain{} }))
	c := protocluster.New(system, protocluster.Configure("bench", automanaged.NewWithTesting(refresh, found, server, discovery...),
		disthash.New(), remote.Configure(host, port, options...), protocluster.WithKinds(kind)))
	server.GET("/_health", func(e echo.Context) error {
		return e.JSON(http.StatusOK, automanaged.NewNode("bench", system.ID, host, port, found, c.GetClusterKinds()))
	})
	c.StartMember()
	for c.MemberList.Members().Len() < len(addrs) {
		if time.Sleep(100 * time.Millisecond); ctx.Err() != nil {
			return nil, fmt.Errorf("the grains have found no cluster: %w", ctx.Err())
		}
	}
	return map[string]operation{"calls": func(key string, within time.Duration) error {
		reply, err := c.Request(key, "counter", wrapperspb.Int64(1), protocluster.WithTimeout(within))
		if _, is := reply.(*wrapperspb.Int64Value); err == nil && !is {
			return fmt.Errorf("the reply is %T", reply)
		}
		return err
	}}, nil
}
