package storeconn

import (
	"context"

	"github.com/gendac/gendac/actors/entity/storage"
)

// ListsIDs reports whether Reply costs a request, which ReplyIDs can save.
func (c *Conn) ListsIDs() bool {
	if c.UsesDictionary() {
		return !c.ReadsLocally()
	}
	_, is := c.Store.(storage.IDLister)
	return is
}

// ReplyIDs is that of storage.IDLister. Call it only if ListsIDs.
func (c *Conn) ReplyIDs(ctx context.Context, of storage.Address, limit int) (ids []string, isAll bool, err error) {
	if c.UsesDictionary() {
		return c.inside.ReplyIDs(ctx, of, limit)
	}
	ids, err = read(ctx, c, Reply, func(ctx context.Context) (ids []string, err error) {
		ids, isAll, err = c.Store.(storage.IDLister).ReplyIDs(ctx, of, limit)
		return ids, err
	})
	return ids, isAll, err
}
