package static_test

import (
	"context"
	"fmt"
	"log"

	"github.com/gendac/gendac/cluster/member/static"
)

func Example() {
	discovery := static.Discovery(map[string]string{"b1": "192.0.2.2:7100", "a1": "192.0.2.1:7100"}) // for node.Config.Discovery
	members, err := discovery.List(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	for _, m := range members {
		fmt.Println(m.Name, m.Addr)
	}
	// Output:
	// a1 192.0.2.1:7100
	// b1 192.0.2.2:7100
}
