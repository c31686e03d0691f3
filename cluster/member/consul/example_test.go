package consul_test

import (
	"fmt"

	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/consul"
)

// This is the value for node.Config.Discovery in the cluster "shop". Consul is first contacted by node.Start.
func Example() {
	discovery := consul.Discovery("127.0.0.1:8500", consul.WithCluster("shop"))
	_, choosesFounder := discovery.(member.Arbiter)
	fmt.Println(discovery)
	fmt.Println("needs node.Config.Bootstrap:", !choosesFounder)
	// Output:
	// consul 127.0.0.1:8500
	// needs node.Config.Bootstrap: false
}
