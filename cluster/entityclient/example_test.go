package entityclient_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/entityclient"
)

type Deposit struct {
	entity.Returns[int64]
	Cents int64
}

func init() { entity.Register[Deposit]("wallet.Deposit") }

func Example() {
	member := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { // stands for a member's admin address
		body, _ := io.ReadAll(r.Body)
		fmt.Println(r.URL.Path, r.Header.Get("Idempotency-Key"), string(body))
		fmt.Fprint(w, 150)
	}))
	defer member.Close()

	client, err := entityclient.New(entityclient.Config{Members: []string{member.Listener.Addr().String()}})
	if err != nil {
		panic(err)
	}
	defer client.Close()
	fmt.Println(entityclient.AskOnce(context.Background(), client.In("wallets"), "ann", "payment-17", Deposit{Cents: 50}))
	// Output:
	// /v1/call/wallets/ann/wallet.Deposit payment-17 {"Cents":50}
	// 150 <nil>
}
