package keyring

import (
	"crypto/x509"
	"net/url"
	"slices"
)

const (
	memberScheme = "gendac"        // of a URI with the name of a member that is not ASCII
	typeScheme   = "gendac-type"   // of a URI with an open member type
	accessScheme = "gendac-access" // of a URI with what a user may do
)

// Verify returns one way from the first certificate to an authority.
func Verify(authorities *x509.CertPool, chain []*x509.Certificate, use x509.ExtKeyUsage) ([]*x509.Certificate, error) {
	between := x509.NewCertPool()
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	ways, err := chain[0].Verify(x509.VerifyOptions{Roots: authorities, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{use}})
	if err != nil {
		return nil, err
	}
	return ways[0], nil
}

// Members are those for which a certificate speaks: exactly as written, without wildcards. A user's certificate speaks for none, and
// neither does that of an open type. The result is never nil.
func Members(c *x509.Certificate) []string {
	if Access(c) != nil || opaque(c, typeScheme) != nil {
		return []string{}
	}
	return append([]string{}, slices.Concat(c.DNSNames, opaque(c, memberScheme))...)
}

// Types are the open types for whose admitted members a certificate speaks, as "URI:gendac-type:worker" among its subject alternative names.
// A user's certificate speaks for none.
func Types(c *x509.Certificate) []string {
	if Access(c) != nil {
		return nil
	}
	return opaque(c, typeScheme)
}

// TypeURI is the subject alternative name by which a certificate speaks for an open type.
func TypeURI(openType string) *url.URL {
	return &url.URL{Scheme: typeScheme, Opaque: url.PathEscape(openType)}
}

// Access is what a certificate says that its user may do, as "URI:gendac-access:viewer" among its subject alternative names. It is nil for a
// certificate that is no user's.
func Access(c *x509.Certificate) []string { return opaque(c, accessScheme) }

// opaque are the URIs of a scheme, without it.
func opaque(c *x509.Certificate, scheme string) (texts []string) {
	for _, u := range c.URIs {
		if text, err := url.PathUnescape(u.Opaque); err == nil && u.Scheme == scheme {
			texts = append(texts, text)
		}
	}
	return texts
}
