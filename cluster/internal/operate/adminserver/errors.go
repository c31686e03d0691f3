package adminserver

import (
	"context"
	"errors"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// refusalOf is what a member says of an error, and the HTTP status for it.
func refusalOf(err error) (*admin.Refusal, int) {
	refusal := &admin.Refusal{Code: admin.CodeOf(err), Text: adminwire.Line(err)}
	if given, is := errors.AsType[*admin.Refusal](err); is {
		refusal.Reason = given.Reason
	}
	return refusal, refusal.Code.HTTPStatus()
}

// hasCode reports whether an error says itself what it means. Every other code takes precedence over that of ErrInternal.
func hasCode(err error) bool {
	return errors.Is(err, admin.ErrInternal) || admin.CodeOf(errors.Join(err, admin.ErrInternal)) != admin.CodeOf(admin.ErrInternal)
}

// outOfTime says whether all that is known of an error is that the time was over, or the caller gone.
func outOfTime(err error) bool {
	return !hasCode(err) && (errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled))
}
