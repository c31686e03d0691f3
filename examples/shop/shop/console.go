package shop

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// Main runs a member, and carries out the lines of the standard input until that ends.
func Main(store entity.Store) error {
	data := flag.String("data", "", "the `directory` below which each member has its own")
	expire := flag.Duration("expire", 30*time.Second, "how long an order waits for its payment")
	admin := flag.String("admin", "", "the `address` of the admin API, for gendac and for calls over HTTP")
	flag.Parse()
	if flag.NArg() != 2 || *data == "" {
		return errors.New("usage: shop -data DIRECTORY [-admin ADDRESS] [-expire DURATION] SPECIFICATION MEMBER")
	}
	what, err := spec.Load(flag.Arg(0))
	if err != nil {
		return err
	}
	name := flag.Arg(1)
	n, err := node.Start(node.Config{Name: name, Spec: what, Admin: *admin, DataDir: filepath.Join(*data, name), Apps: Apps(store, *expire)})
	if err != nil {
		return err
	}
	c := console{orders: entity.In(Orders, n.Active), wallets: entity.In(Wallets, n.Active), stock: entity.In(Stock, n.Active)}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if answer, err := c.do(context.Background(), lines.Text()); err != nil {
			fmt.Println("error:", strings.ReplaceAll(err.Error(), "\n", " "))
		} else {
			fmt.Println(answer)
		}
	}
	return n.Stop(context.Background(), node.Force())
}

type console struct{ orders, wallets, stock *entity.Group }

func (c console) do(ctx context.Context, line string) (any, error) {
	var (
		key     string
		deposit Deposit
		restock Restock
		place   Place
	)
	is := func(format string, fields ...any) bool {
		_, err := fmt.Sscanf(line+"\n", format+"\n", fields...)
		return err == nil
	}
	id := rand.Text() // with an id, a request goes on across a failover
	switch {
	case is("deposit %s %d", &key, &deposit.Cents):
		return entity.AskOnce(ctx, c.wallets, key, id, deposit)
	case is("restock %s %d %d", &key, &restock.Pieces, &restock.Price):
		return entity.AskOnce(ctx, c.stock, key, id, restock)
	case is("order %s %s %s %d", &key, &place.Wallet, &place.Item, &place.Pieces):
		return entity.AskOnce(ctx, c.orders, key, id, place)
	case is("pay %s", &key):
		return entity.AskOnce(ctx, c.orders, key, id, Pay{})
	case is("status %s", &key):
		return entity.Ask(ctx, c.orders, key, Look{})
	}
	return nil, errors.New("type deposit WALLET CENTS, restock ITEM PIECES PRICE, order ORDER WALLET ITEM PIECES, pay ORDER or status ORDER")
}
