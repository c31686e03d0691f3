package node

import (
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
)

func TestTheUsersSecretServesOnlyOnLoopbackOfASystemThatNamesNoUser(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	defer func(was func() bool) { localuser.CanCheck = was }(localuser.CanCheck)
	for _, canCheck := range []bool{true, false} {
		localuser.CanCheck = func() bool { return canCheck }
		c := Config{Bind: "192.0.2.1:7100", Admin: "0.0.0.0:0"}
		rig.Check(t, c.findSecret())
		if links := c.identity(); links.Secret.IsGiven() == canCheck || links.Secret.Text != localuser.StoredSecret() || !links.OwnUser {
			t.Errorf("if users can be named is %v, the links have %+v", canCheck, links)
		}
		if keys, _ := c.adminKeys(); keys != nil || c.checkClosed() == nil {
			t.Errorf("if users can be named is %v, the member would listen beyond loopback", canCheck)
		}
	}
}
