package setup

import (
	"bytes"
	"crypto/x509"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"slices"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

const typesDir = "types"

// discoveryFlag is for a specification that does not say where all voters are.
func (p *Plan) discoveryFlag() string {
	addressed := !p.Spec.Nameless()
	for _, m := range p.Spec.Members {
		addressed = addressed && m.Addr != ""
	}
	if addressed {
		return ""
	}
	return " --discovery consul"
}

// openType makes the folder that all members of an open type share. In a folder that exists it updates the specification, and the rest
// if it is renewed.
func (p *Plan) openType(r Request, ca *authority, name string, specification []byte) error {
	if !validName.MatchString(name) {
		return errName
	}
	folder := filepath.Join(typesDir, name)
	exists := p.has(folder, certFile)
	if was, _ := os.ReadFile(filepath.Join(p.dir, folder, SpecFile)); !bytes.Equal(was, specification) {
		p.add(folder, SpecFile, specification, 0o600)
		if exists {
			p.note(folder, "%s updated", SpecFile)
		}
	}
	if exists && !slices.Contains(r.Renew, name) {
		return nil
	}
	values := []string{"@NAME@", name, "@FLAGS@", " --type " + name + p.discoveryFlag(), "@GUARD@", p.guardFlag(name)}
	template := &x509.Certificate{URIs: []*url.URL{keyring.TypeURI(name)}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	return errors.Join(
		p.renderAs(folder, settingsFile, "type.env", 0o600, values...), p.render(folder, "install", 0o700, values...),
		p.renderAs(folder, "run", "run-type", 0o700, values...), p.issue(r, ca, folder, template),
	)
}
