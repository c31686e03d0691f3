package admin

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

func tokenIn(t *adminv1.Token) (model.Token, error) {
	return model.Token{Name: t.GetName(), Access: t.GetAccess(), Until: adminwire.TimeOf(t.GetUntil()), By: t.GetBy()}, nil
}

// CreateToken makes a token that is valid for so long, and returns its secret. Nobody can read that again.
func (c Client) CreateToken(ctx context.Context, name string, access Access, valid time.Duration) (secret string, err error) {
	made, err := order(ctx, c, adminv1.NewTokensClient(c.rpc()).Create, &adminv1.CreateTokenRequest{Name: name, Access: access.String(), Valid: durationpb.New(valid)})
	return made.GetSecret(), err
}

// Tokens returns all tokens by name, without their secrets.
func (c Client) Tokens(ctx context.Context) ([]model.Token, error) {
	all, err := question(ctx, c, adminv1.NewTokensClient(c.rpc()).List, &adminv1.ListTokensRequest{})
	if err != nil {
		return nil, err
	}
	return readAll(c, all.GetTokens(), tokenIn)
}

// RevokeToken ends a token.
func (c Client) RevokeToken(ctx context.Context, name string) error {
	_, err := order(ctx, c, adminv1.NewTokensClient(c.rpc()).Revoke, &adminv1.RevokeTokenRequest{Name: name})
	return err
}
