package nodecmd

import (
	"os"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/node"
)

// tlsFlags are the files of one certificate.
type tlsFlags struct{ cert, key, ca string }

// certificates has the secret and both certificates of a member: that of its links, and that of its admin API. It checks the addresses of that.
func (f nodeFlags) certificates(cfg *node.Config) (err error) {
	if cfg.TLS, err = f.tls.files("tls", "--tls-cert, --tls-key and --tls-ca"); err != nil {
		return err
	}
	if f.tls.cert != "" && f.tls.ca == "" {
		return usage("node: --tls-ca: missing; --tls-cert, --tls-key and --tls-ca go together")
	}
	if cfg.AdminTLS, err = f.adminTLS.files("admin", "--admin-cert and --admin-key"); err != nil {
		return err
	}
	if f.secretFile != "" && cfg.TLS != nil {
		return usage("node: --secret-file and --tls-cert %q: give one of the two", f.tls.cert)
	}
	cfg.SecretFile, cfg.TrustNetwork = f.secretFile, f.trustNetwork
	hasSecret := f.secretFile != "" || os.Getenv(keyring.SecretVariable) != ""
	mayBeSecured := hasSecret || cfg.AdminTLS != nil || cfg.TLS != nil || f.program != nil // its Setup may give a secret, and the member checks again
	far := false
	for _, addr := range f.admin {
		if err := adminserver.CheckAddr(addr, mayBeSecured); err != nil {
			return usage("node: --admin: %w", err)
		}
		far = far || !adminserver.IsLocal(addr)
	}
	if cfg.AdminTLS != nil && !far {
		return usage("node: --admin-cert: for an address that other machines reach, and --admin has none: add --admin 0.0.0.0:PORT, or leave it out")
	}
	if len(f.admin) > 0 {
		cfg.Admin, cfg.AdminAlso = f.admin[0], f.admin[1:]
	}
	return nil
}

// files wants a certificate and a key, or nothing. The flags begin with prefix, and an error names all that are needed.
func (f tlsFlags) files(prefix, all string) (*node.TLS, error) {
	if f == (tlsFlags{}) {
		return nil, nil
	}
	for _, file := range []struct{ name, path string }{{"cert", f.cert}, {"key", f.key}, {"ca", f.ca}} {
		if file.path == "" && file.name != "ca" {
			return nil, usage("node: --%s-%s: missing; %s go together", prefix, file.name, all)
		}
		if _, err := os.Stat(file.path); err != nil && file.path != "" {
			return nil, usage("node: --%s-%s: %w", prefix, file.name, err)
		}
	}
	return &node.TLS{CertFile: f.cert, KeyFile: f.key, CAFile: f.ca}, nil
}
