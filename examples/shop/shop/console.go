package shop

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
)

// runConsole carries out the lines of the standard input. The member goes on when that ends.
func runConsole(ctx context.Context, n *node.Node) error {
	c := console{orders: entity.In(Orders, n.Active), wallets: entity.In(Wallets, n.Active), stock: entity.In(Stock, n.Active)}
	go c.read(ctx) // no context can end a read of the standard input, so nothing waits for it
	return nil
}

type console struct{ orders, wallets, stock *entity.Group }

func (c console) read(ctx context.Context) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if answer, err := c.do(ctx, lines.Text()); err != nil {
			fmt.Println("error:", strings.ReplaceAll(err.Error(), "\n", " "))
		} else {
			fmt.Println(answer)
		}
	}
}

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
