package adminwire

import (
	"errors"
	"strings"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// ErrBadRequest is the sentinel that package admin exports under this name.
var ErrBadRequest = errors.New("admin: bad request")

// ReasonOutlived is the reason of an uncertain call that must not be repeated.
const ReasonOutlived = "gendac/entity/outlived"

// CodeIn returns the code that an error has as its detail; empty if it has none.
func CodeIn(said *connect.Error) string {
	for _, detail := range said.Details() {
		message, bad := connectproto.UnmarshalErrorDetail(detail)
		if refusal, is := message.(*adminv1.Refusal); bad == nil && is {
			return refusal.GetCode()
		}
	}
	return ""
}

// Line returns the text of an error on one line.
func Line(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }

// RootCause drops the layers of an error that repeat the address. Of several causes it takes the first.
func RootCause(err error) error {
	for {
		inner := errors.Unwrap(err)
		if several, are := err.(interface{ Unwrap() []error }); are {
			inner = several.Unwrap()[0]
		}
		if inner == nil {
			return err
		}
		err = inner
	}
}
