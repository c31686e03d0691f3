package remoting

import (
	"context"
	"crypto/x509"
	"slices"
	"strings"

	"google.golang.org/grpc/peer"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

// typeMark goes before an open type in a list of whom a certificate speaks for.
const typeMark = "type:"

// subjectsOf lists the members, or the open types, for which a certificate speaks. The result is never nil.
func subjectsOf(c *x509.Certificate) []string {
	subjects := slices.DeleteFunc(keyring.Members(c), isType)
	for _, openType := range keyring.Types(c) {
		subjects = append(subjects, typeMark+openType)
	}
	return subjects
}

func isType(subject string) bool { return strings.HasPrefix(subject, typeMark) }

// speaksFor reports whether a certificate with these subjects may be used under a name: it has the name, or the type under which the name
// is admitted. openType may be nil.
func speaksFor(subjects []string, name string, openType func(name string) string) bool {
	if !isType(name) && slices.Contains(subjects, name) {
		return true
	}
	if openType == nil {
		return false
	}
	admittedAs := openType(name)
	return admittedAs != "" && slices.Contains(subjects, typeMark+admittedAs)
}

// AnswerApplicants is Answer for a question that a process with the certificate of an open type may put under any name. So h must not
// trust the name, and has to ask MayApply.
func (r *Remoting) AnswerApplicants(kind string, h AnswerFunc) {
	r.Answer(kind, h)
	r.forApplicants[kind] = true
}

// MayApply reports whether the process whose question is being answered under ctx has a certificate of an open type. With a secret, or without TLS, any process may apply.
func MayApply(ctx context.Context, openType string) bool {
	p, has := peer.FromContext(ctx)
	if !has {
		return false
	}
	who, ours := p.AuthInfo.(identity)
	return ours && (who.names == nil || slices.Contains(who.names, typeMark+openType))
}
