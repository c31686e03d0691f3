package adminserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// An Audit records who has changed the cluster. Its methods are called concurrently.
type Audit interface {
	// Record stores a call. It returns at once, and a failure to store does not affect the caller.
	Record(c model.Call)
	// Calls returns the latest calls through any member, oldest first, from this member's local copy.
	Calls(ctx context.Context) ([]model.Call, error)
}

// How many bytes a record has at most of what a caller says.
const (
	maxOf = 256
)

// A pending call is one that is being answered.
type pending struct {
	model.Call
	audit Audit
	kept  bool // there is a record of it already
}

type pendingKey struct{}

func pendingOf(ctx context.Context) *pending {
	p, _ := ctx.Value(pendingKey{}).(*pending)
	return p
}

// CallOf returns the call that ctx belongs to, so that a Backend can identify the caller. It is empty for calls that change nothing.
func CallOf(ctx context.Context) model.Call {
	if p := pendingOf(ctx); p != nil {
		return p.Call
	}
	return model.Call{}
}

// RecordNow records the call of ctx as accepted before it is answered. A Backend uses it for a call that ends the member.
func RecordNow(ctx context.Context) {
	if p := pendingOf(ctx); p != nil && !p.kept {
		p.kept, p.Result = true, model.Accepted
		p.audit.Record(p.Call)
	}
}

// keptElsewhere says that another record tells of the call of ctx.
func keptElsewhere(ctx context.Context) {
	if p := pendingOf(ctx); p != nil {
		p.kept = true
	}
}

// audited records those requests to h that could change something, once they are answered.
func audited(backend Backend, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		procedure, is := auditedAs(r)
		if !is {
			h.ServeHTTP(w, r)
			return
		}
		p := &pending{audit: backend.Audit(), Call: model.Call{
			At: time.Now(), Caller: callerOf(r), Procedure: procedure, Result: string(admin.CodeOf(admin.ErrBadRequest)), // unless it comes further
			By: adminwire.Short(said(r.Header.Get(adminwire.HeaderBy)), adminwire.MaxBy), Why: adminwire.Short(said(r.Header.Get(adminwire.HeaderWhy)), adminwire.MaxWhy),
		}}
		p.Caller.Member = backend.Name()
		h.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), pendingKey{}, p)))
		if !p.kept {
			p.audit.Record(p.Call)
		}
	})
}

// auditedAs returns the procedure under which a request is recorded, if it is. The calls of those who have caller access are an
// application's traffic, and no orders.
func auditedAs(r *http.Request) (procedure string, is bool) {
	if isCall(r.URL.Path) {
		return callProcedure, !identityOf(r.Context()).isCaller
	}
	procedure, is = strings.CutPrefix(r.URL.Path, rpcPath)
	return procedure, is && orders()[procedure]
}

// noteAccepted notes the success of a request that is no procedure of gendac.admin.v1.
func noteAccepted(ctx context.Context) {
	if p := pendingOf(ctx); p != nil {
		p.Result = model.Accepted
	}
}

// orders are the procedures that could change something: all that the definition does not declare to be without side effects.
var orders = sync.OnceValue(func() map[string]bool {
	unsafe := map[string]bool{}
	protoregistry.GlobalFiles.RangeFilesByPackage("gendac.admin.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				method := service.Methods().Get(j)
				options, _ := method.Options().(*descriptorpb.MethodOptions)
				unsafe[string(service.Name())+"/"+string(method.Name())] = options.GetIdempotencyLevel() != descriptorpb.MethodOptions_NO_SIDE_EFFECTS
			}
		}
		return true
	})
	return unsafe
})

// callerOf is who sends a request, as far as the member can see for itself.
func callerOf(r *http.Request) model.Caller {
	c := model.Caller{Who: "unknown", From: r.RemoteAddr}
	if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil {
		c.Who = host
	}
	if g := guestOf(r.Context()); g != nil && g.peer.pid != 0 {
		c = model.Caller{Who: fmt.Sprintf("user %d", g.peer.uid), From: fmt.Sprintf("process %d", g.peer.pid)}
		if g.peer.uid == 0 {
			c.Who = "root"
		}
	}
	switch who, _ := r.Context().Value(identityKey{}).(identity); {
	case who.name != "":
		c.Who = who.name
	case who.err != nil && (r.TLS != nil || guestOf(r.Context()).isStranger()):
		c.Who = "a stranger" // all are one, so that many addresses do not displace what others have done
	}
	return c
}

// noting completes the pending call by what the request says, and by how it is answered.
func noting(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		p := pendingOf(ctx)
		if p == nil {
			return next(ctx, spec, stream)
		}
		err := next(ctx, spec, &read{stream, p})
		if p.Result = model.Accepted; err != nil {
			noteRefusal(ctx, err)
		}
		return err
	}
}

// noteRefusal notes how a request is refused: err is what its sender is told.
func noteRefusal(ctx context.Context, err error) {
	refused := (*connect.Error)(nil)
	if p := pendingOf(ctx); p != nil && errors.As(err, &refused) {
		p.Result = adminwire.CodeIn(refused)
	}
}

// read is the stream of a pending call. It notes what the request is about.
type read struct {
	connect.ServerStream
	pending *pending
}

// Receive implements connect.ServerStream.
func (s *read) Receive(msg any) error {
	err := s.ServerStream.Receive(msg)
	if err == nil {
		s.pending.note(msg)
	}
	return err
}

func (p *pending) note(msg any) {
	p.Of = adminwire.Short(about(msg), maxOf)
	if ask, is := msg.(*adminv1.AskRequest); is {
		msg = ask.GetWish()
	}
	if m, says := msg.(interface{ GetBy() string }); says && m.GetBy() != "" {
		p.By = adminwire.Short(m.GetBy(), adminwire.MaxBy)
	}
	if m, says := msg.(interface{ GetWhy() string }); says && m.GetWhy() != "" {
		p.Why = adminwire.Short(m.GetWhy(), adminwire.MaxWhy)
	}
}

// about is the main argument of a request. It never has a value of the dictionary.
func about(msg any) string {
	switch m := msg.(type) {
	case *adminv1.AskRequest:
		w := m.GetWish()
		if wish, err := adminwire.WishIn(w); err == nil {
			return wish.Subject()
		}
		return strings.Join([]string{w.GetWhat(), w.GetUnit(), w.GetMember(), w.GetMode()}, " ")
	case *adminv1.AbortMigrationRequest:
		return "the move of entities"
	case *adminv1.MigrationRequest:
		return strings.Join(m.GetGroups(), " ") + " to " + m.GetTo()
	case *adminv1.WithdrawRequest:
		return fmt.Sprintf("wish %d", m.GetId())
	case *adminv1.SwitchoverRequest:
		return m.GetUnit()
	case *adminv1.StopRequest:
		if m.GetForce() {
			return "by force"
		}
		return "in order"
	case *adminv1.CreateBackupRequest:
		if m.GetLocal() {
			return "of this member"
		}
		return "of the cluster"
	case *adminv1.FailRequest:
		return failureIn(m).String()
	case *adminv1.ApproveRequest:
		return fmt.Sprintf("%s for %v", m.GetRevision(), m.GetLasts().AsDuration())
	case *adminv1.BootstrapRequest:
		return "a new cluster"
	case *adminv1.RetireRequest:
		return m.GetGroup()
	case *adminv1.SetGroupVersionRequest:
		return fmt.Sprintf("%s to version %d", m.GetGroup(), m.GetVersion())
	case *adminv1.AdoptStateRequest:
		return m.GetGroup() + " from " + m.GetFrom()
	case *adminv1.TransferRequest:
		return m.GetGroup() + " to " + m.GetTo()
	case *adminv1.ApplyRequest:
		return fmt.Sprintf("after version %d", m.GetExpect())
	case *adminv1.CreateTokenRequest:
		return m.GetName() + " for " + m.GetAccess()
	case *adminv1.RevokeTokenRequest:
		return m.GetName()
	case *adminv1.TreatRequest:
		return aboutTreatment(m)
	case *adminv1.DeleteKeyRequest:
		return m.GetGroup() + " " + m.GetKey()
	case *adminv1.PurgeRequest:
		return m.GetGroup()
	case *adminv1.StoreRequest:
		return string(m.GetKey())
	case *adminv1.StoreManyRequest:
		if len(m.GetEntries()) == 0 {
			return "nothing"
		}
		return fmt.Sprintf("%d keys, one of them %s", len(m.GetEntries()), m.GetEntries()[0].GetKey())
	case *adminv1.EraseRequest:
		return string(m.GetKey())
	case *adminv1.ErasePrefixRequest:
		return "all of " + string(m.GetPrefix())
	case *adminv1.WriteRequest:
		request, err := dicthost.ParseRequest(m.GetRequest())
		if err != nil {
			return err.Error()
		}
		return request.String()
	}
	return ""
}

// said reads a header that stated, or a person with curl, has written.
func said(header string) string {
	if text, err := url.PathUnescape(header); err == nil {
		return text
	}
	return header
}
