package store

import (
	"context"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// AddToken stores a token. If there is one of that name it fails with a *gdict.ConflictError.
func AddToken(ctx context.Context, dict *gdict.Dict, t model.Token) error {
	_, err := dict.CompareAndStore(ctx, tokenKeys+t.Name, 0, []byte(encode(t)))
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
