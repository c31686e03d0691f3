package fence_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/gendac/gendac/actors/app/fence"
)

// The active of epoch 8 reads a file. A late write of its predecessor, epoch 7, is refused from then on.
func Example() {
	dir, err := os.MkdirTemp("", "fence")
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	ctx, path := context.Background(), filepath.Join(dir, "prices")
	fmt.Println(fence.ReplaceFile(ctx, path, 7, []byte("tea 3"), 0o600))
	prices, err := fence.ReadFile(ctx, path, 8)
	fmt.Println(string(prices), err)
	err = fence.ReplaceFile(ctx, path, 7, []byte("tea 4"), 0o600)
	fmt.Println("stale:", errors.Is(err, fence.ErrStale))
	// Output:
	// <nil>
	// tea 3 <nil>
	// stale: true
}
