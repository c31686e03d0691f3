package adminserver

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// tokensAPI answers gendac.admin.v1.Tokens.
type tokensAPI struct{ backend Backend }

// Create implements the procedure of that name.
func (a *tokensAPI) Create(ctx context.Context, r *adminv1.CreateTokenRequest) (*adminv1.CreateTokenResponse, error) {
	if err := checkTokenName(r.GetName()); err != nil {
		return nil, err
	}
	access, err := admin.ParseAccess(r.GetAccess())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	valid := r.GetValid().AsDuration()
	if valid <= 0 || valid > maxValid {
		return nil, fmt.Errorf("%w: valid: %s: want more than 0s and at most %s", admin.ErrBadRequest, valid, maxValid)
	}
	call := CallOf(ctx)
	t, secret := newToken(r.GetName(), access, cmp.Or(call.By, call.Caller.Who), timeFor(a.backend.Tokens()).Add(valid))
	if err := a.backend.Tokens().Add(ctx, t); err != nil {
		return nil, err
	}
	return &adminv1.CreateTokenResponse{Token: tokenOut(t), Secret: secret}, nil
}

// List implements the procedure of that name.
func (a *tokensAPI) List(context.Context, *adminv1.ListTokensRequest) (*adminv1.ListTokensResponse, error) {
	tokens, err := a.backend.Tokens().List()
	all := &adminv1.ListTokensResponse{}
	for _, t := range tokens {
		all.Tokens = append(all.Tokens, tokenOut(t))
	}
	return all, err
}

// Revoke implements the procedure of that name.
func (a *tokensAPI) Revoke(ctx context.Context, r *adminv1.RevokeTokenRequest) (*adminv1.RevokeTokenResponse, error) {
	if err := checkTokenName(r.GetName()); err != nil {
		return nil, err
	}
	return &adminv1.RevokeTokenResponse{}, a.backend.Tokens().Revoke(ctx, r.GetName())
}

func tokenOut(t model.Token) *adminv1.Token {
	return &adminv1.Token{Name: t.Name, Access: t.Access, Until: adminwire.Moment(t.Until), By: t.By}
}
