package keyring

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// A cluster's secret stands for an authority: its key is derived from the secret and the cluster's name. Whoever has the secret issues a
// certificate to itself, which speaks for every member and is an admin's.
//
//	authority of one secret ---+
//	                           +--> issuer, with a key that is thrown away --> certificate
//	authority of the other ----+
//
// So a process with two secrets is believed by those that have either. If one authority signed the other instead, the former secret
// would stay valid for anybody who had kept that signature.

// SecretVariable is the environment variable that has the secret.
const SecretVariable = "GENDAC_SECRET"

// MakeSecret is a command line that prints a new secret.
const MakeSecret = "head -c 24 /dev/urandom | base64"

const (
	// leastSecret is in characters. Anybody who reaches a port gets a certificate, and can test guesses against it.
	leastSecret = 24
	mostBytes   = 4 << 10 // the size of a secret file

	derivation = "gendac authority 1" // members of all releases must agree on it
	issuerName = "gendac issuer"
)

// Nothing that is derived from a secret expires, and a clock that was never set is no obstacle.
var always, forever = time.Date(1960, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)

// ErrUntrusted is wrapped by the error of a connection whose two ends do not have the same secret, or one of which refuses the other's user.
var ErrUntrusted = errors.New("no mutual trust")

// IsUntrusted reports whether the text of an error is that of an ErrUntrusted. The admin API and gRPC pass on only texts.
func IsUntrusted(text string) bool { return strings.Contains(text, ErrUntrusted.Error()) }

// A Secret is given as a text or as a file. Either has one secret, or two with a comma or a line break between them. A line that begins
// with # is a comment.
type Secret struct {
	Text string `json:",omitempty"`
	File string `json:",omitempty"`
}

// IsGiven reports whether s has a text or a file.
func (s Secret) IsGiven() bool { return s != Secret{} }

// OpenSecret returns the ring of a process that has a cluster's secret. It follows changes of the file. The errors are of type *Error.
func OpenSecret(s Secret, cluster string) (*Ring, error) {
	r := &Ring{read: func() (*Keys, error) { return s.Keys(cluster) }}
	_, err := r.Reload()
	return r, err
}

// Check returns an *Error if s cannot be used. The error never has the secret.
func (s Secret) Check() error {
	_, err := s.all()
	return err
}

func (s Secret) all() ([]string, error) {
	text, bad := s.Text, &Error{Field: "Secret"}
	if s.File != "" {
		bad = &Error{Field: "SecretFile", Path: s.File}
		var err error
		if text, err = readSecret(s.File); err != nil {
			bad.Problem = err.Error()
			return nil, bad
		}
	}
	secrets := secretsIn(text)
	isShort := func(secret string) bool { return utf8.RuneCountInString(secret) < leastSecret }
	hasSpace := func(secret string) bool { return strings.ContainsFunc(secret, unicode.IsSpace) }
	switch short := slices.IndexFunc(secrets, isShort); {
	case len(secrets) == 0:
		bad.Problem = "has no secret"
	case len(secrets) > 2:
		bad.Problem = fmt.Sprintf("has %d lines or parts between commas, and takes one secret, or two during a change", len(secrets))
	case slices.ContainsFunc(secrets, hasSpace):
		bad.Problem = "has a space inside a secret, as a sentence or an unexpanded command would"
	case short >= 0:
		bad.Problem = fmt.Sprintf("has a secret of %d characters, and each line or part between commas needs %d", utf8.RuneCountInString(secrets[short]), leastSecret)
	default:
		return secrets, nil
	}
	bad.Problem += "; make one with: " + MakeSecret
	return nil, bad
}

func secretsIn(text string) (secrets []string) {
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			continue
		}
		for part := range strings.SplitSeq(line, ",") {
			if secret := strings.TrimSpace(part); secret != "" {
				secrets = append(secrets, secret)
			}
		}
	}
	return secrets
}

func readSecret(path string) (string, error) {
	switch info, err := os.Stat(path); {
	case err != nil:
		return "", errors.Unwrap(err) // the caller names the path
	case !info.Mode().IsRegular():
		return "", errors.New("must be a regular file, because it is read again")
	case info.Size() > mostBytes:
		return "", fmt.Errorf("has %d bytes, and the limit is %d", info.Size(), mostBytes)
	}
	text, err := os.ReadFile(path)
	return string(text), errors.Unwrap(err)
}

// Keys issues a certificate for a cluster.
func (s Secret) Keys(cluster string) (*Keys, error) {
	secrets, err := s.all()
	if err != nil {
		return nil, err
	}
	k := &Keys{Authorities: x509.NewCertPool(), Begin: always, End: forever, secrets: secrets}
	k.sum = sha256.Sum256([]byte(k.Secret().Text))
	issuer, own := newParty(issuerName, cluster, randomSeed()), newParty("of the secret", cluster, randomSeed()) // the audit says "certificate of the secret"
	own.template.IsCA, own.template.KeyUsage = false, x509.KeyUsageDigitalSignature
	own.template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	own.template.URIs = []*url.URL{{Scheme: accessScheme, Opaque: "admin"}}
	leaf, err := issuer.sign(own)
	if err != nil {
		return nil, err
	}
	k.Chain = []*x509.Certificate{leaf}
	for _, secret := range secrets {
		root, link, err := vouch(secret, cluster, issuer)
		if err != nil {
			return nil, err
		}
		k.Authorities.AddCert(root)
		k.Chain = append(k.Chain, link)
	}
	k.Cert = tls.Certificate{PrivateKey: own.key, Leaf: leaf}
	for _, c := range k.Chain {
		k.Cert.Certificate = append(k.Cert.Certificate, c.Raw)
	}
	return k, nil
}

// Secret returns the text from which the keys were derived. It is zero for those of files.
func (k *Keys) Secret() Secret { return Secret{Text: strings.Join(k.secrets, ",")} }

// HasTwoSecrets reports whether the keys are those of a change.
func (k *Keys) HasTwoSecrets() bool { return len(k.secrets) == 2 }

// vouch returns the certificate of a secret's authority, and the one by which that vouches for an issuer.
func vouch(secret, cluster string, issuer party) (root, link *x509.Certificate, err error) {
	seed, err := hkdf.Key(sha256.New, []byte(secret), []byte(cluster), derivation, ed25519.SeedSize)
	if err != nil {
		return nil, nil, err
	}
	authority := newParty(derivation, cluster, seed)
	if root, err = authority.sign(authority); err != nil {
		return nil, nil, err
	}
	link, err = authority.sign(issuer)
	return root, link, err
}

// ClusterOf returns the cluster that a certificate claims to be of; "" unless it was derived from a secret.
func ClusterOf(c *x509.Certificate) string {
	if c.Issuer.CommonName != issuerName || len(c.Issuer.Organization) == 0 {
		return ""
	}
	return c.Issuer.Organization[0]
}

// A party has a key, and a certificate that has yet to be signed.
type party struct {
	key      ed25519.PrivateKey
	template *x509.Certificate
}

func newParty(name, cluster string, seed []byte) party {
	return party{ed25519.NewKeyFromSeed(seed), &x509.Certificate{
		Subject: pkix.Name{CommonName: name, Organization: []string{cluster}}, NotBefore: always, NotAfter: forever,
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}}
}

func randomSeed() []byte {
	seed := make([]byte, ed25519.SeedSize)
	_, _ = rand.Read(seed) // rand.Read never fails
	return seed
}

func (p party) sign(subject party) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, subject.template, p.template, subject.key.Public(), p.key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// WithoutSecret returns the environment of this process for one that it starts.
func WithoutSecret() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, SecretVariable+"=") })
}
