package store

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// expiredFor is how long an expired token is kept, so that its holder is told why it is refused.
const expiredFor = 30 * 24 * time.Hour

// AddToken stores a token, and erases those that have expired long ago. If a valid one has that name, it fails with a *gdict.ConflictError.
func AddToken(ctx context.Context, dict *gdict.Dict, t model.Token) error {
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		return err
	}
	for _, e := range view.ToList(tokenKeys) {
		var old model.Token
		if unmarshal(e.Value, &old) != nil || time.Now().Before(old.Until) {
			continue
		}
		if old.Name == t.Name || time.Since(old.Until) > expiredFor {
			if _, err := dict.Txn(ctx, gdict.If(gdict.RevIs(e.Key, e.Rev)), gdict.Then(gdict.Erase(e.Key))); err != nil && !errors.Is(err, gdict.ErrConflict) {
				return err
			}
		}
	}
	_, err = dict.CompareAndStore(ctx, tokenKeys+t.Name, 0, []byte(encode(t)))
	return err
}

// EraseToken ends a token. A missing one is no error.
func EraseToken(ctx context.Context, dict *gdict.Dict, name string) error {
	_, err := dict.Erase(ctx, tokenKeys+name)
	return err
}

// Token returns the token of a name, as this member knows it.
func Token(dict *gdict.Dict, name string) (t model.Token, there bool) {
	e, there := dict.Find(tokenKeys + name)
	return t, there && unmarshal(e.Value, &t) == nil
}

// Tokens returns all tokens by name, as this member knows them.
func Tokens(dict *gdict.Dict) (all []model.Token) {
	for _, e := range dict.View().ToList(tokenKeys) {
		var t model.Token
		if unmarshal(e.Value, &t) == nil {
			all = append(all, t)
		}
	}
	return all
}
