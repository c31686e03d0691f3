package storeconn

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// After an attempt to open the store has failed, the pause doubles between these bounds.
const (
	MinPause = 50 * time.Millisecond
	MaxPause = time.Second
)

// Run opens the store whenever that is requested, for as long as it takes. Meanwhile the unit tells its callers what is wrong.
func (c *Conn) Run() error {
	for {
		select {
		case <-c.wanted:
		case <-c.Role.Done():
			return nil
		}
		for pause := MinPause; !c.tryConnect() && timing.Sleep(c.Role, pause); {
			pause = min(2*pause, MaxPause)
		}
	}
}

func (c *Conn) tryConnect() (isOpen bool) {
	was, requested := c.Status(), c.requested.Load()
	if was.err == nil && was.confirmed >= requested {
		return true
	}
	ctx, cancel := context.WithTimeout(c.Role, c.Within)
	defer cancel()
	next := Status{confirmed: was.confirmed, Place: was.Place, began: time.Now()}
	place, err := c.open(ctx)
	if err == nil {
		err = c.checkPlace(ctx, place)
	}
	if err == nil {
		err = c.declare(ctx, place, was.confirmed > 0)
	}
	if isNewPlace := was.confirmed == 0 || place != was.Place; err == nil && isNewPlace {
		err = c.compareTypes(ctx)
	}
	if c.Role.Err() != nil { // the last commits of a stop are not refused for an attempt that it has cut short
		return false
	}
	if err == nil {
		next.confirmed, next.Place = requested, place
		c.monitor.types.isDue.Store(true)
	} else {
		next.err = Unavailable(err)
		next.isStale = errors.As(err, new(*StaleError))
		c.Doubt() // the store may come back older
	}
	c.setStatus(next)
	switch {
	case err != nil && was.err == nil:
		c.Role.Logger().Error("entities wait for their store", slog.Any("err", err))
	case err == nil && was.err != nil:
		c.Role.Logger().Info("the store of the entities is open")
	}
	c.monitor.seen.noteOpen(c, next.began, err)
	if err == nil && was.err != nil {
		c.Recovered()
	}
	return err == nil
}

// open returns the place as the group declares it.
func (c *Conn) open(ctx context.Context) (place string, err error) {
	if c.UsesDictionary() {
		return Dictionary, nil
	}
	place, err = c.openStore(ctx, c.Owner)
	if errors.Is(err, storage.ErrWentBack) {
		c.monitor.seen.wentBack(err)
		return c.openStore(ctx, c.Owner)
	}
	return place, err
}

// openStore opens Config.Store, whichever place the unit uses.
func (c *Conn) openStore(ctx context.Context, owner storage.Owner) (place string, err error) {
	if c.Status().confirmed == 0 { // no unit outlives a restore
		if err := CheckResumed(c.Copies); err != nil {
			return "", err
		}
	}
	tenant, err := TenantOf(ctx, c.Dict, owner.Group)
	if err != nil {
		return "", err
	}
	name, err := c.Store.Open(storage.WithTenant(ctx, tenant), owner)
	return StorePlace + name, err
}

const clusterKey = dictstore.Shared + "cluster"

// TenantOf returns the cluster for which a group's store is opened. It gives the cluster its number if it has none.
func TenantOf(ctx context.Context, dict *gdict.Dict, own string) (t storage.Tenant, err error) {
	const key = clusterKey
	if !dict.View().IsKey(key) {
		drawn := strconv.AppendInt(nil, 1+rand.Int64N(math.MaxInt64), 10)
		if _, err := dict.Txn(ctx, gdict.If(gdict.Missing(key), gdict.UsingReserve()), gdict.Then(gdict.Store(key, drawn))); err != nil {
			return t, fmt.Errorf("the key %s cannot be stored: %w", key, err)
		}
	}
	view := dict.View()
	number, _ := view.Find(key)
	if t.Cluster, err = strconv.ParseInt(string(number.Value), 10, 64); err != nil || t.Cluster <= 0 {
		return t, fmt.Errorf("the key %s has %.40q, and must have a positive number", key, number.Value)
	}
	for group := range dictstore.GroupsIn(view) {
		declared, _ := view.Find(dictstore.PrefixOf(group).Store())
		name, isStore := strings.CutPrefix(string(declared.Value), StorePlace)
		if isStore && group == own {
			t.Expects = name
		}
		if isStore && !slices.Contains(t.Knows, name) {
			t.Knows = append(t.Knows, name)
		}
	}
	return t, nil
}
