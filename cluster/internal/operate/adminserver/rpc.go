package adminserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

const (
	// rpcPath begins the path of every procedure of gendac.admin.v1.
	rpcPath = "/gendac.admin.v1."
	// maxMessage is how many bytes one message to a member may have: a value, or a batch.
	maxMessage = 8 << 20
)

// mountRPC adds the procedures of gendac.admin.v1 to mux.
func mountRPC(running *streams, mux *http.ServeMux, backend Backend) {
	server := connect.NewServer(noting, answering, running.bounding, rechecking)
	adminv1.RegisterMemberHandler(server, &memberAPI{backend})
	adminv1.RegisterControlHandler(server, &controlAPI{backend})
	adminv1.RegisterSpecificationHandler(server, &specificationAPI{backend})
	adminv1.RegisterPlanningHandler(server, &planningAPI{backend})
	adminv1.RegisterTokensHandler(server, &tokensAPI{backend})
	adminv1.RegisterBackupsHandler(server, &backupsAPI{backend})
	adminv1.RegisterDrillHandler(server, &drillAPI{backend})
	adminv1.RegisterAuditHandler(server, &auditAPI{backend})
	adminv1.RegisterJournalHandler(server, &journalAPI{backend})
	adminv1.RegisterActorsHandler(server, &actorsAPI{backend})
	adminv1.RegisterEntitiesHandler(server, &entitiesAPI{backend})
	adminv1.RegisterRecordsHandler(server, &entitiesAPI{backend})
	adminv1.RegisterReleasesHandler(server, &releasesAPI{backend})
	adminv1.RegisterFounderHandler(server, &founderAPI{backend})
	adminv1.RegisterRaftListHandler(server, &raftListAPI{backend})
	adminv1.RegisterRaftRepairHandler(server, &raftRepairAPI{backend})
	adminv1.RegisterMigrationsHandler(server, &migrationsAPI{backend})
	adminv1.RegisterActivityHandler(server, &activityAPI{backend})
	adminv1.RegisterRaftHandler(server, &raftAPI{backend})
	adminv1.RegisterDictionaryHandler(server, &dictAPI{backend})
	connecthttp.Mount(steadyMux{mux}, server, connecthttp.WithReadMaxBytes(maxMessage), connecthttp.WithCodecs(codecs()...),
		connecthttp.WithCompressors()) // a small body must not become a large one
}

// bounding bounds a call: in time, or if it is a stream in number. A handler that panics has refused it.
func (s *streams) bounding(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) (err error) {
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("%w: %v", admin.ErrInternal, p)
			}
		}()
		if spec.StreamType == connect.StreamTypeUnary {
			ctx, cancel := shortened(ctx)
			defer cancel()
			return next(ctx, spec, stream)
		}
		ctx, leave, err := s.enter(ctx)
		if err != nil {
			return err
		}
		defer leave()
		return next(ctx, spec, stream)
	}
}

// shortened leaves a tenth of the time that the caller waits for the way of the answer.
func shortened(ctx context.Context) (context.Context, context.CancelFunc) {
	left := admin.RequestTimeout
	if until, has := ctx.Deadline(); has {
		left = min(left, time.Until(until))
	}
	return context.WithTimeout(ctx, left*9/10)
}

// answering gives errors the form in which they travel.
func answering(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		err := next(ctx, spec, stream)
		if err != nil && spec.IdempotencyLevel == connect.IdempotencyNoSideEffects && admin.CodeOf(err) == "uncertain" {
			err = &admin.Refusal{Code: "timeout", Text: adminwire.Line(err)} // a question changes nothing
		}
		return wireError(err)
	}
}

// wireError is an error with its code for programs. What connect itself refuses keeps its class.
func wireError(err error) error {
	if err == nil {
		return nil
	}
	refusal, status := refusalOf(err)
	class := rpcCode(status)
	if own := (*connect.Error)(nil); errors.As(err, &own) && refusal.Code == "internal" {
		class, refusal.Text = own.Code(), own.Message()
		switch class {
		case connect.CodeResourceExhausted:
			refusal.Code = "too_big"
		case connect.CodeUnimplemented:
			refusal.Code = "not_found"
		default:
			refusal.Code = "bad_request"
		}
	}
	out := connect.NewError(class, refusal.Text).WithCause(err)
	detail, failed := connectproto.NewErrorDetail(&adminv1.Refusal{Code: string(refusal.Code)})
	if failed != nil {
		return out
	}
	return out.WithDetail(detail)
}

// rpcCode is the class of an error in the words of connect.
func rpcCode(status int) connect.Code {
	switch status {
	case http.StatusBadRequest:
		return connect.CodeInvalidArgument
	case http.StatusNotFound:
		return connect.CodeNotFound
	case http.StatusConflict:
		return connect.CodeFailedPrecondition
	case http.StatusForbidden:
		return connect.CodePermissionDenied
	case http.StatusRequestEntityTooLarge:
		return connect.CodeResourceExhausted
	case http.StatusGone:
		return connect.CodeOutOfRange
	case http.StatusServiceUnavailable:
		return connect.CodeUnavailable
	case http.StatusGatewayTimeout:
		return connect.CodeDeadlineExceeded
	default:
		return connect.CodeInternal
	}
}

// deny refuses a request before it reaches a handler, in the form that its sender reads.
func deny(w http.ResponseWriter, r *http.Request, err error) {
	noteRefusal(r.Context(), wireError(err))
	skipBody(w, r)
	if isUI(r.URL.Path) {
		refuseVisitor(w, err)
		return
	}
	if len(r.URL.Path) < len(rpcPath) || r.URL.Path[:len(rpcPath)] != rpcPath {
		refuse(w, err)
		return
	}
	_ = connecthttp.NewErrorWriter().Write(w, r, wireError(err)) // fails only when the client is gone
}
