package usergroups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
)

// SetVersion is genleader.Host.SetVersion, with the errors of the admin API.
func (s *Set) SetVersion(ctx context.Context, name string, version int) error {
	if s.claim(name).Rev == 0 {
		return notListed(name)
	}
	return repairError(s.host.SetVersion(ctx, name, version))
}

// Adopt is genleader.Host.Adopt, with the errors of the admin API.
func (s *Set) Adopt(ctx context.Context, name, from string) error {
	switch claim := s.claim(name); {
	case claim.Rev == 0:
		return notListed(name)
	case !slices.Contains(claim.Voters, from):
		return fmt.Errorf("%w: %q: the voters are %s", admin.ErrUnknownMember, from, strings.Join(claim.Voters, ", "))
	}
	return repairError(s.host.Adopt(ctx, name, from))
}

func notListed(name string) error {
	return fmt.Errorf("%w: the cluster lists no group %q of a program", admin.ErrGroupNotOpen, name)
}

func repairError(err error) error {
	switch {
	case errors.Is(err, genleader.ErrUnreachable), errors.Is(err, genleader.ErrNotTransferred):
		return fmt.Errorf("%w: %s", admin.ErrMemberNotReady, err.Error())
	case err != nil && admin.CodeOf(err) == "internal": // the group has refused it
		return fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	return err
}
