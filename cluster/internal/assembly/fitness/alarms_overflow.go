package fitness

import (
	"fmt"

	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// OverflowAlarms names the first instance of each group for which one member has lately refused messages.
func OverflowAlarms(overflows []quota.Overflow) []admin.Alarm {
	var causes []hangs.Hang
	for _, o := range overflows {
		why := fmt.Sprintf("messages for %s are refused, because those that wait have filled its share of the member's memory", o.Instance)
		if o.Link != "" {
			why = o.String()
		}
		causes = append(causes, hangs.Hang{Instance: o.Instance, Since: o.Since, Why: why})
	}
	return firstOfEachGroup(causes, model.AlarmMailboxFull, "")
}
