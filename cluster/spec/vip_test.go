package spec_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestAVIPIsNotTheAddressOfAMember(t *testing.T) {
	for addr, vip := range map[string]string{"10.0.0.1:7100": "10.0.0.1/24", "[fd00:0::1]:7100": "fd00::1", "[::ffff:10.0.0.1]:7100": "10.0.0.1"} {
		text := fmt.Appendf(nil, `{"cluster": "c", "members": {"a1": {"addr": %q}}, "applications": {"ip": {"vip": {"address": %q}}}}`, addr, vip)
		if _, err := spec.Parse(text); err == nil || !strings.Contains(err.Error(), `applications.ip.vip.address: "`+vip+`": is the address of member a1`) {
			t.Errorf("%s: %v", addr, err)
		}
		if _, err := spec.ParseJSON(text); err != nil {
			t.Errorf("%s: a stored one cannot be read: %v", addr, err)
		}
	}
}
