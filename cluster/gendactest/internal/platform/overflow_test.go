package platform_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/program"
)

// The judge of playCell calls the other pair throughout.
func TestAFastSenderRaisesAnAlarmAndSlowsNoOtherPair(t *testing.T) {
	const limit = 1 << 20
	slow := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(*wrapperspb.BytesValue); is {
			time.Sleep(100 * time.Millisecond)
		}
	})
	playCell(t, withTill(program.Pair("till", slow)), idle, steady, func(c *cell) {
		members, msg := c.Running(), wrapperspb.Bytes(make([]byte, 10_000))
		waiting := func() (most int64) {
			for _, p := range members {
				most = max(most, process.QuotaOf(p.System).Bytes())
			}
			return most
		}
		isRaised := func() bool { return strings.Contains(fmt.Sprint(members[0].Status().Alarms), "till: mailbox-full") }
		for _, p := range members {
			process.QuotaOf(p.System).SetLimit(limit)
		}
		for n := range 750 {
			from := members[n%len(members)]
			target, _ := from.Active("till")
			from.System.Root.Send(target.Router(), msg)
			time.Sleep(time.Second / 150)
		}
		c.want(waiting() > limit/2 && waiting() < limit, "%d bytes wait", waiting())
		c.pass(15 * time.Second)
		c.want(isRaised() && waiting() < 10_000, "%d bytes are left, and the alarms are %v", waiting(), members[0].Status().Alarms)
		c.pass(time.Minute)
		c.want(!isRaised(), "the alarm stays")
	})
}
