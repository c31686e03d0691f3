package remoting

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

// MaxAnswer is the largest answer to a question, in bytes.
const MaxAnswer = 8 << 20

// MaxAbout is how many bytes a question may have besides its kind.
const MaxAbout = 2 << 10

const (
	pieceBytes   = 32 << 10        // of an answer in one message; below maxAnswer, which bounds what a member says where it was dialled
	maxQuestions = 8               // that are answered at once: each holds an answer in memory
	answerWithin = 8 * time.Second // less than admitWithin, when the porch ends the connection
)

var (
	// ErrNoAnswer means that nobody has answered a question at an address, or not to its end.
	ErrNoAnswer = errors.New("remoting: no answer")
	// ErrOtherCluster means that the member at an address belongs to another cluster.
	ErrOtherCluster = errors.New("remoting: a member of another cluster")
	// ErrForbidden means that a certificate does not speak for the member in whose name it was used.
	ErrForbidden = errors.New("remoting: the certificate is another member's")
)

// An AnswerFunc answers a question about something, of a process that says, and with TLS has shown, that it is the member of that name.
// It is called from any goroutine, and has to end with ctx. Its error is answered in words.
type AnswerFunc func(ctx context.Context, from string, about []byte) ([]byte, error)

// Answer registers h for questions of a kind. Call it before Open; a kind twice, or an empty one, panics. Config.Known is not asked.
func (r *Remoting) Answer(kind string, h AnswerFunc) {
	if r.answers[kind] != nil || r.opened.Load() || kind == "" {
		panic(fmt.Sprintf("remoting: Answer(%q): register each kind once, before Open", kind))
	}
	r.answers[kind] = h
}

// questions is the service at the members' port for those that have no link. A question is one envelope. An answer is as many as its
// body needs, because what a member says where it was dialled is bounded.
var questions = grpc.ServiceDesc{
	ServiceName: "gendac.remoting.v1.Questions",
	HandlerType: (*any)(nil),
	Streams: []grpc.StreamDesc{{
		StreamName: "Ask", ServerStreams: true,
		Handler: func(r any, stream grpc.ServerStream) error { return r.(*Remoting).question(stream) },
	}},
}

// questionBody is JSON on the wire, as helloBody is.
type questionBody struct {
	Cluster string `json:"cluster"`
	About   []byte `json:"about,omitempty"`
}

func (q questionBody) encode() []byte {
	b, err := json.Marshal(q)
	if err != nil {
		panic(err) // a string always encodes
	}
	return b
}

// question answers one question. Its sender stays a stranger: see porch.
func (r *Remoting) question(stream grpc.ServerStream) (err error) {
	defer func() {
		if p := recover(); p != nil {
			r.stats.panics.Add(1)
			err = status.Error(codes.Internal, "the answer failed")
		}
	}()
	var q process.Envelope
	if err := stream.RecvMsg(&q); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(stream.Context(), answerWithin)
	defer cancel()
	select {
	case <-r.gate:
	case <-ctx.Done():
		return status.Error(codes.Unavailable, "the member is starting")
	}
	h, about, err := r.admitQuestion(ctx, &q)
	if err != nil {
		return err
	}
	select {
	case r.asked <- struct{}{}:
		defer func() { <-r.asked }()
	default:
		return status.Error(codes.Unavailable, "the member answers too many questions already")
	}
	body, err := h(ctx, q.GetFrom(), about)
	if err != nil {
		return status.Error(codes.Unavailable, err.Error())
	}
	for first := true; first || len(body) > 0; first = false {
		piece := r.envelope(q.GetKind(), q.GetFromIncarnation(), body[:min(len(body), pieceBytes)])
		if err := stream.SendMsg(piece); err != nil {
			return err
		}
		body = body[len(piece.Body):]
	}
	return nil
}

// admitQuestion returns what answers a question and what that is about, or why nothing does.
func (r *Remoting) admitQuestion(ctx context.Context, q *process.Envelope) (AnswerFunc, []byte, error) {
	var body questionBody
	if q.GetFrom() == "" || len(q.GetFrom()) > maxName || len(q.GetBody()) > maxWord || json.Unmarshal(q.GetBody(), &body) != nil {
		r.stats.foreign.Add(1)
		return nil, nil, status.Error(codes.InvalidArgument, "malformed")
	}
	if p, has := peer.FromContext(ctx); has {
		who, ours := p.AuthInfo.(identity)
		applies := r.forApplicants[q.GetKind()] && slices.ContainsFunc(who.names, isType)
		if ours && who.names != nil && !applies && !speaksFor(who.names, q.GetFrom(), r.cfg.OpenType) {
			r.stats.refused.Add(1)
			return nil, nil, status.Errorf(codes.PermissionDenied, "it names %s, not %s", quoted(who.names), clipName(q.GetFrom()))
		}
	}
	if body.Cluster != r.cfg.Cluster {
		r.stats.refused.Add(1)
		return nil, nil, status.Errorf(codes.FailedPrecondition, "this is cluster %s, not %s", clipName(r.cfg.Cluster), clipName(body.Cluster))
	}
	h := r.answers[q.GetKind()]
	if h == nil {
		r.stats.unsupported.Add(1)
		return nil, nil, status.Errorf(codes.Unimplemented, "this version does not answer %.40q", q.GetKind())
	}
	return h, body.About, nil
}

// An Asker is a process that has no links, and puts questions to members all the same.
type Asker struct {
	cfg   Config
	ring  *keyring.Ring
	names *resolver
}

// NewAsker returns one that asks in the name of cfg.Name, a member of cfg.Cluster, with cfg.TLS or cfg.Secret. Of the rest it reads
// only OwnUser and OpenType; without the latter it takes an answer with the certificate of an open type under any name.
func NewAsker(cfg Config) (*Asker, error) {
	ring, err := cfg.keysAs(func(string) bool { return true })
	if err != nil {
		return nil, err
	}
	return &Asker{cfg, ring, newResolver(context.Background(), systemLookup)}, nil
}

// Ask puts a question of a kind to the member at addr, once, and returns its name and its answer. What the question is about has at most
// MaxAbout bytes. ctx bounds it. With TLS, the certificate at addr speaks for that name. Errors: ErrNoAnswer, ErrOtherCluster, ErrForbidden,
// keyring.ErrUntrusted.
func (a *Asker) Ask(ctx context.Context, addr, kind string, about []byte) (from string, answer []byte, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	addrs, err := a.names.resolve(ctx, addr)
	if err != nil {
		return "", nil, reasonAt(addr, err)
	}
	var refused atomic.Pointer[error] // gRPC has it only in a longer text
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		conn, err := connect(ctx, addrs)
		if err != nil {
			err = cause(err)
			refused.Store(&err)
		}
		return conn, err
	}
	creds := a.cfg.porter(a.ring, func(_ net.Conn, why error) { refused.Store(&why) })
	conn, err := grpc.NewClient("passthrough:///"+addr, dialOptions(creds, dial)...)
	if err != nil {
		return "", nil, fmt.Errorf("%w: %s: %w", ErrNoAnswer, addr, err)
	}
	defer conn.Close()
	from, answer, err = a.converse(ctx, conn, &process.Envelope{Version: process.EnvelopeVersion, Kind: kind, From: a.cfg.Name, Body: questionBody{a.cfg.Cluster, about}.encode()})
	if why := refused.Load(); err != nil && why != nil {
		err = *why
	}
	if errors.Is(err, keyring.ErrUntrusted) {
		return "", nil, fmt.Errorf("%s: %w", addr, err)
	}
	if err != nil {
		return "", nil, reasonAt(addr, cmp.Or(ctx.Err(), err))
	}
	return from, answer, nil
}

// converse asks and puts the pieces of the answer together.
func (a *Asker) converse(ctx context.Context, conn *grpc.ClientConn, question *process.Envelope) (from string, answer []byte, err error) {
	stream, err := conn.NewStream(ctx, &questions.Streams[0], "/"+questions.ServiceName+"/Ask")
	if err != nil {
		return "", nil, err
	}
	if err := stream.SendMsg(question); err != nil && !errors.Is(err, io.EOF) { // then RecvMsg says why
		return "", nil, err
	}
	if err := stream.CloseSend(); err != nil {
		return "", nil, err
	}
	for {
		var piece process.Envelope
		switch err := stream.RecvMsg(&piece); {
		case errors.Is(err, io.EOF):
			return from, answer, nil
		case err != nil:
			return "", nil, err
		}
		if from == "" {
			from = piece.GetFrom()
			if err := a.trusts(stream.Context(), from); err != nil {
				return "", nil, err
			}
		}
		if answer = append(answer, piece.GetBody()...); len(answer) > MaxAnswer {
			return "", nil, status.Errorf(codes.OutOfRange, "more than %d bytes", MaxAnswer)
		}
	}
}

// trusts returns an error if the other end of a connection has to show a certificate and has shown none for the member of that name.
func (a *Asker) trusts(ctx context.Context, name string) error {
	if a.ring == nil || a.ring.IsDerived() {
		return nil
	}
	names := []string{}
	if p, has := peer.FromContext(ctx); has {
		if secured, is := p.AuthInfo.(credentials.TLSInfo); is {
			names = subjectsOf(secured.State.PeerCertificates[0])
		}
	}
	unchecked := a.cfg.OpenType == nil && slices.ContainsFunc(names, isType)
	if !unchecked && !speaksFor(names, name, a.cfg.OpenType) {
		return status.Errorf(codes.PermissionDenied, "it names %s, not %s", quoted(names), clipName(name))
	}
	return nil
}

// reasonAt turns what gRPC says into an error of this package.
func reasonAt(addr string, err error) error {
	s, said := status.FromError(err)
	if !said {
		return fmt.Errorf("%w: %s: %w", ErrNoAnswer, addr, err)
	}
	kind := ErrNoAnswer
	if s.Code() == codes.FailedPrecondition {
		kind = ErrOtherCluster
	} else if s.Code() == codes.PermissionDenied {
		kind = ErrForbidden
	}
	return fmt.Errorf("%w: %s: %s", kind, addr, s.Message())
}
