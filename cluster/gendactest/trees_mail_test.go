package gendactest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
)

// topPanics befalls the top actor of a pair, with mail in its mailbox.
const topPanics = "top-panics"

// A postOffice judges a pair whose top actor sends itself numbered letters. Within one epoch it must get them all, in order.
type postOffice struct {
	mu            sync.Mutex
	sent, handled map[uint64]int // by epoch
	problem       error
}

type letter struct {
	epoch  uint64
	number int
}

// playMail plays one seed in sixteen.
func playMail(t *testing.T, seed uint64, total tally) {
	if *onlySite != "mail" && (*onlySite != "" || seed%16 != 9) {
		return
	}
	p := &postOffice{}
	c := defaults([]Option{
		Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond),
		Before(func() { *p = postOffice{sent: map[uint64]int{}, handled: map[uint64]int{}} }), Load(time.Second, p.call), Invariant("mail", p.audit),
	})
	c.total = total
	apps := services()
	apps["db"] = app.Props("db", actor.PropsFromFunc(p.receive))
	playSeed(t, seed, c, parse(t, treeSite), apps)
}

func (*postOffice) call(ctx context.Context, m *Member) {
	if target, err := m.Active("db"); err == nil {
		_, _ = active.Call[any](ctx, target, &emptypb.Empty{}) // a fault may fail it
	}
}

func (p *postOffice) receive(ctx actor.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()
	epoch := app.From(ctx).Epoch()
	switch msg := ctx.Message().(type) {
	case *actor.Stopping:
		app.HandOver(ctx, fmt.Append(nil, "epoch ", epoch))
	case *emptypb.Empty:
		for range 5 {
			p.sent[epoch]++
			ctx.Send(ctx.Self(), letter{epoch, p.sent[epoch]})
		}
		ctx.Respond(msg)
	case letter:
		if p.handled[epoch]++; msg != (letter{epoch, p.handled[epoch]}) {
			p.problem = fmt.Errorf("%+v has come as letter %d of epoch %d", msg, p.handled[epoch], epoch)
		}
		if known, is := acting.Load(app.From(ctx)); is && msg.number == 7 {
			known.(*stay).befalls(topPanics, true)
			panic("a bad letter")
		}
	}
}

func (p *postOffice) audit(*Cluster) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.problem
}
