package nodecmd

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/cluster/node"
)

func TestCapacityTakesQuantities(t *testing.T) {
	for list, want := range map[string]string{
		"cpu=8": "cpu=8", "cpu=500m": "cpu=0", "cpu=2500m, mem=32Gi": "cpu=2,mem=32", "cpu=1.5": "cpu=1", "mem=3072Mi,disk=1Ti": "disk=1024,mem=3",
		"mem=4G": "mem=3", "mem=1048576Ki": "mem=1", "cpu": "", "cpu=-1": "", "cpu=1e9": "", "mem=32GB": "", "disk=999999999999Ti": "",
	} {
		var c capacityFlag
		if err := c.Set(list); c.String() != want || (err != nil) != (want == "") {
			t.Errorf("%q is %q, want %q: %v", list, c.String(), want, err)
		}
	}
}

func TestListsMayHaveSpacesAfterTheirCommas(t *testing.T) {
	f := nodeFlags{join: []string{"a:1", " b:2"}, adminHosts: []string{" c:3 "}, open: openFlags{labels: map[string]string{" zone": "a"}}}.trimmed()
	if got := fmt.Sprintf("%q %q %q", f.join, f.adminHosts, f.open.labels); got != `["a:1" "b:2"] ["c:3"] map["zone":"a"]` {
		t.Error(got)
	}
}

func TestAddressesThatNobodyCanDialAreRefused(t *testing.T) {
	for _, addr := range []string{"a:1 b:2", "a b:2", "b", ":1"} {
		f := nodeFlags{file: "any.yaml", join: []string{addr}, open: openFlags{openType: "worker"}}
		if err := f.specification(&node.Config{}); fmt.Sprint(err) != fmt.Sprintf("node: --join %q: want HOST:PORT of a member", addr) {
			t.Errorf("--join %q beside a file: %v", addr, err)
		}
	}
}
