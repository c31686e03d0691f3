package entity

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/gdict"
)

// preflightOf is entityhost.PreflightOf.
func preflightOf(newApp func() app.App) entityhost.Preflight {
	if reflect.ValueOf(newApp).Pointer() != reflect.ValueOf(new(application).newHost).Pointer() { // the values of one method share their code
		return nil
	}
	return newApp().(*host).preflight
}

func (a *application) newHost() app.App { return &host{application: a} }

func (a *application) preflight(ctx context.Context, dict *gdict.Dict, group string, mayOpen bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := dictstore.FollowDuring(ctx, dict); err != nil {
		return err
	}
	if mayOpen {
		unopened := storeconn.Probe(ctx, dict, group, a.config.Store, a.config.Movable)
		return cmp.Or(checkTypes(a.contract, dict, group), unopened)
	}
	err := checkTypes(a.contract, dict, group)
	if err != nil && a.config.Store != nil {
		return fmt.Errorf(`%w; a release that has run since the backup needs only "gendac resume"`, err)
	}
	return err
}

// contract returns the types that the kind stores. Any message with a handler may come as a durable one, and AskOnce stores replies.
func (k *Kind) contract() shape.Contract {
	c := shape.Contract{Accept: slices.Clone(k.Accept)}
	if k.state == nil {
		return c
	}
	c.Types = map[string]shape.Shape{}
	for _, message := range k.messages {
		name := messageName(reflect.Zero(message).Interface())
		c.Types[name], c.Messages = shape.Of(message), append(c.Messages, name)
		if reply := k.replies[message]; reply != nil {
			c.Types[name+" reply"] = shape.Of(reply)
		}
	}
	for i, m := range k.Migrations {
		if from := m.step.From(); from != nil {
			c.Types[shape.StateName(i+1)] = shape.Of(from)
		}
	}
	c.Types[shape.StateName(len(k.Migrations)+1)] = shape.Of(k.state)
	return c
}

// messageName returns the name under which the type of a message is recorded.
func messageName(message any) string {
	name, _ := TypeName(message) // only a registered type has a handler or is decoded
	if name == shape.StateName(1) {
		return "message " + name
	}
	return name
}

func checkTypes(c shape.Contract, dict *gdict.Dict, group string) error {
	if len(c.Types) == 0 {
		return nil
	}
	key := dictstore.PrefixOf(group).Types()
	record, _ := dict.Find(key)
	err := c.Check(record.Value)
	if err != nil && !errors.Is(err, shape.ErrChanged) {
		return fmt.Errorf("%w; erase the key %s", err, key)
	}
	return err
}

// recordTypes makes the types of a unit the latest of a group, once the unit has opened its store. A full dictionary delays that, and not
// the unit.
func recordTypes(c shape.Contract, conn *storeconn.Conn, group string) {
	if len(c.Types) == 0 || !conn.AwaitFirstOpen() {
		return
	}
	defer conn.CopyTypes()
	role, key := conn.Role, dictstore.PrefixOf(group).Types()
	for pause := storeconn.MinPause; ; pause = min(2*pause, time.Minute) {
		record, _ := role.Dict().Find(key)
		next, err := c.Enter(record.Value)
		if err != nil || bytes.Equal(next, record.Value) {
			return
		}
		if _, err := role.Dict().CompareAndStore(role, key, record.Rev, next); err == nil || !timing.Sleep(role, pause) {
			return
		}
	}
}
