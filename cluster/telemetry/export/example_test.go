package export_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"

	"github.com/gendac/gendac/cluster/telemetry/export"
)

// Set node.Config.Telemetry to exporter.Providers(). The program's own metrics can go to the same page.
func Example() {
	exporter, err := export.Start(export.Config{Cluster: "shop", Member: "a1", Listen: "127.0.0.1:0"})
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	sales, err := exporter.Providers().MeterProvider.Meter("shop").Int64Counter("sales")
	if err != nil {
		log.Fatal(err)
	}
	sales.Add(ctx, 3)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+exporter.Addr()+"/metrics", nil)
	if err != nil {
		log.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		log.Fatal(err)
	}
	page, err := io.ReadAll(response.Body)
	_ = response.Body.Close()
	fmt.Println(strings.Contains(string(page), "\nsales_total"), err, exporter.Close(ctx))
	// Output: true <nil> <nil>
}
