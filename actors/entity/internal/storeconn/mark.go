package storeconn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// A store has each Mark as a reply of a group that cannot exist. So it needs no table for marks, and no sweep or purge erases them.
const markGroup, markID = "/moves", "latest"

// Item returns the mark of a group as a store imports it.
func (m Mark) Item(group string) storage.Item {
	value, _ := json.Marshal(m) // a number and a bool
	return storage.Item{
		Of: storage.Address{Group: markGroup, Key: group}, Kind: storage.ReplyItem, Reply: storage.Reply{ID: markID, Value: value, At: timing.Now()},
	}
}

// A StaleError refuses the place that a group has declared.
type StaleError struct {
	group string
	how   Staleness
	mark  Mark
}

// unmarked stands for a recorded move that has left no mark in the store.
var unmarked = Mark{Epoch: 1, ToStore: true}

func (e *StaleError) Error() string {
	var what string
	switch adopt := "gendac migrate " + e.group + " --to store --adopt"; {
	case e.mark == unmarked:
		what = "the dictionary was restored, and the store has state of the group too. If the group had finished a move there, run: " + adopt
	case e.how == MovedToStore:
		what = "the dictionary is from before the group moved to its store, which has the current state. To use that, run: " + adopt
	case e.how == MovedToDictionary:
		what = "the dictionary is from before the group moved out of its store, which is empty since. Restore a later backup of the cluster"
	default:
		what = "the store is from before the group moved there. Restore a later backup of the store"
	}
	return fmt.Sprintf("%s. To go on with the outdated state instead, run: gendac dict put %s %d", what, dictstore.PrefixOf(e.group).Moved(), e.mark.Epoch)
}

// CompareMoves returns a *StaleError if a store shows that the place which a view declares for a group is outdated.
func CompareMoves(ctx context.Context, view gdict.View, store storage.Store, group string) error {
	keys := dictstore.PrefixOf(group)
	declared, _ := view.Find(keys.Store())
	moved, _ := view.Find(keys.Moved())
	known, _ := strconv.ParseUint(strings.TrimSpace(string(moved.Value)), 10, 64) // no record, no move
	mark, err := readMark(ctx, store, group, view.IsKey(keys.StoreCheck()) && known == 0)
	if err != nil {
		return err
	}
	if how := mark.Judge(known, len(declared.Value) > 0); how != Current {
		return &StaleError{group, how, mark}
	}
	return nil
}

// readMark takes a store that has no mark, but keys of the group, for the target of a move if mayBeUnmarked is set.
func readMark(ctx context.Context, store storage.Store, group string, mayBeUnmarked bool) (mark Mark, err error) {
	value, err := store.Reply(ctx, storage.Address{Group: markGroup, Key: group}, markID)
	if value != nil {
		err = json.Unmarshal(value, &mark)
		return mark, err
	}
	bulk, isBulk := store.(storage.BulkStore)
	if err != nil || !isBulk || !mayBeUnmarked {
		return mark, err
	}
	some, err := bulk.Keys(ctx, storage.KeyQuery{Group: group, Limit: 1})
	if len(some) > 0 {
		mark = unmarked
	}
	return mark, err
}

// checkPlace refuses a place that a move has outdated. A group in the dictionary depends on its store for that only while it has the key
// StoreCheck, which a check that passes erases.
func (c *Conn) checkPlace(ctx context.Context, place string) (err error) {
	view := c.Dict.View()
	check, isDue := view.Find(c.keys.StoreCheck())
	declared, isDeclared := view.Find(c.keys.Store())
	switch hasMoved := view.IsKey(c.keys.Moved()); {
	case isDeclared && string(declared.Value) != place: // Rule decides about another place
		return nil
	case hasMoved && !isDeclared: // an operator has the group begin anew
		_, err = c.Dict.Erase(ctx, c.keys.Moved())
	case !c.UsesDictionary() && (isDue || hasMoved):
		err = CompareMoves(ctx, view, c.Store, c.Owner.Group)
	case isDue && c.Store != nil:
		err = c.checkDictionary(ctx, view, check)
	}
	if isDue && err == nil {
		_, err = c.Dict.Erase(ctx, check.Key)
	}
	return err
}

// checkDictionary names the store in the key StoreCheck if that store has the group's current state, so that an operator can adopt it.
func (c *Conn) checkDictionary(ctx context.Context, view gdict.View, check gdict.Entry) error {
	place, err := c.openStore(ctx, c.Owner)
	if err != nil {
		return fmt.Errorf("the group may have moved to its store since the backup (if not, erase the key %s): %w", check.Key, err)
	}
	err = CompareMoves(ctx, view, c.Store, c.Owner.Group)
	if !errors.As(err, new(*StaleError)) {
		return err
	}
	if string(check.Value) != place { // after a failure, the next attempt writes it
		_, _ = c.Dict.Txn(ctx, gdict.If(gdict.RevIs(check.Key, check.Rev), gdict.UsingReserve()), gdict.Then(gdict.Store(check.Key, []byte(place))))
	}
	if c.Claims.HasKeys() { // only a unit without keys can change its place
		c.Role.Fail(err)
	}
	return err
}

// suspectDictionary has all units check the place if the store says that the group has left the dictionary. That finds cold copies which
// were put back without a restore. It reports whether the store has answered.
func (c *Conn) suspectDictionary() bool {
	ctx, cancel := context.WithTimeout(c.Role, c.Within)
	defer cancel()
	_, _ = TenantOf(ctx, c.Dict, c.Owner.Group) // a backup from before the first move then has the number that the store will know
	err := CompareMoves(ctx, c.Dict.View(), c.Store, c.Owner.Group)
	if errors.As(err, new(*StaleError)) {
		key := c.keys.StoreCheck()
		_, err = c.Dict.Txn(ctx, gdict.If(gdict.ValueIs(c.keys.Store(), nil), gdict.Missing(key), gdict.UsingReserve()), gdict.Then(gdict.Store(key, nil)))
	}
	return err == nil
}

var errNotResumed = errors.New("a restored cluster opens no store before \"gendac resume\". If it is a copy, such as staging, " +
	"first erase the key " + clusterKey + ", or it takes the store from the original")

// CheckResumed keeps a restored cluster from a store, where its higher epochs would fence the cluster that the backup was taken of.
func CheckResumed(copies active.Copies) error {
	if cluster, knows := copies.(active.ClusterFacts); knows && cluster.IsPausedByRestore() {
		return errNotResumed
	}
	return nil
}
