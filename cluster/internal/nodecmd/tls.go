package nodecmd

import (
	"os"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/node"
)

// tlsFlags are the files of one certificate.
type tlsFlags struct{ cert, key, ca string }

// certificates gives cfg the secret, and the certificates of the links and of the admin API. It also checks the admin addresses.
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
	far := false
	for _, addr := range f.admin {
		if err := adminserver.CheckAddr(addr, f.mayHaveTLS()); err != nil {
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

// mayHaveTLS reports whether the admin API can get a certificate. A Go program's Setup may still give a secret, so node.Start decides there.
func (f nodeFlags) mayHaveTLS() bool {
	hasSecret := f.secretFile != "" || os.Getenv(keyring.SecretVariable) != ""
	hasFiles := f.tls.cert != "" || f.adminTLS.cert != ""
	return hasSecret || hasFiles || f.program != nil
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
