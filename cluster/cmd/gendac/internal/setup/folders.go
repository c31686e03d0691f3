package setup

import (
	"bytes"
	"crypto/x509"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

// adminPortOffset is how far a member's admin port is above the port of its links: 7400 for 7100.
const adminPortOffset = 300

const settingsFile = "gendac.env"

//go:embed templates
var templates embed.FS

// render adds a template to a folder, with each placeholder replaced by the value that follows it.
func (p *Plan) render(folder, name string, mode fs.FileMode, pairs ...string) error {
	return p.renderAs(folder, name, name, mode, pairs...)
}

// renderAs is render for a template of another name.
func (p *Plan) renderAs(folder, name, template string, mode fs.FileMode, pairs ...string) error {
	text, err := templates.ReadFile("templates/" + template)
	p.add(folder, name, []byte(strings.NewReplacer(pairs...).Replace(string(text))), mode)
	return err
}

// adminAddr is where a member serves operators. It is empty on loopback, where the admin API has no TLS and would be open to every user.
func adminAddr(addr string) string {
	host, port, err := splitAddr(addr)
	if err != nil || adminserver.IsLocal(addr) {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(port+adminPortOffset))
}

// member makes a member's folder. In a folder that exists it updates the specification, and the scripts if they are outdated or renewed.
func (p *Plan) member(r Request, ca *authority, name string, specification []byte) error {
	if !validName.MatchString(name) {
		return errName
	}
	folder := filepath.Join(membersDir, name)
	if p.has(folder, certFile) {
		if was, _ := os.ReadFile(filepath.Join(p.dir, folder, SpecFile)); !bytes.Equal(was, specification) {
			p.add(folder, SpecFile, specification, 0o600)
			p.note(folder, "%s updated", SpecFile)
		}
		settings, _ := os.ReadFile(filepath.Join(p.dir, folder, settingsFile))
		lacksGuard := p.guardFlag(name) != "" && !bytes.Contains(settings, []byte(" --guard "))
		if lacksGuard {
			p.note(folder, "prepared for a vip: run ./install there again")
		}
		if lacksGuard || slices.Contains(r.Renew, name) {
			return p.memberScripts(name)
		}
		return nil
	}
	for other := range p.Spec.Members {
		if cert, err := p.certificate(filepath.Join(membersDir, other)); err == nil && slices.Contains(cert.DNSNames, name) {
			return fmt.Errorf("the certificate of %s has this name for its host: choose another name", other)
		}
	}
	p.add(folder, SpecFile, specification, 0o600)
	if err := p.memberScripts(name); err != nil {
		return err
	}
	return p.issueMember(r, ca, name)
}

// guardFlag names the privileged copy of the program that install makes, if the member may have to hold a vip.
func (p *Plan) guardFlag(name string) string {
	for _, a := range p.Spec.Applications {
		if a.VIP != nil && !p.Spec.Members[name].Witness {
			return " --guard /usr/libexec/gendac-guard"
		}
	}
	return ""
}

// memberScripts adds the files that start a member. They have its address.
func (p *Plan) memberScripts(name string) error {
	m := p.Spec.Members[name]
	host, _, err := splitAddr(m.Addr)
	flags, socket := p.discoveryFlag(), ""
	if m.Addr == "" {
		flags += " --bind :" + defaultPort
	} else if err != nil {
		return err
	}
	if m.Witness {
		flags += " --witness"
	}
	api := adminAddr(m.Addr)
	if api != "" {
		flags += " --admin-also " + api
	}
	for other, o := range p.Spec.Members {
		if api != "" && o.Addr == api {
			return fmt.Errorf("its admin API would listen at %s, the address of %s: choose another port", api, other)
		}
		if at, _, _ := splitAddr(o.Addr); other != name && m.Addr != "" && (at == host || api == "") {
			socket = " --admin unix:admin.sock" // a machine has only one default socket
		}
	}
	folder := filepath.Join(membersDir, name)
	values := []string{"@NAME@", name, "@FLAGS@", flags, "@SOCKET@", socket, "@GUARD@", p.guardFlag(name)}
	return errors.Join(
		p.render(folder, settingsFile, 0o600, values...), p.render(folder, "install", 0o700, values...), p.render(folder, "run", 0o700, values...),
	)
}

// issueMember issues a certificate for the member's name and, for clients of its admin API, for its host.
func (p *Plan) issueMember(r Request, ca *authority, name string) error {
	addr := p.Spec.Members[name].Addr
	host, _, err := splitAddr(addr)
	if err != nil && addr != "" {
		return err
	}
	template := &x509.Certificate{DNSNames: []string{name}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	if ip := net.ParseIP(host); ip != nil {
		template.IPAddresses = []net.IP{ip}
	} else if _, isMember := p.Spec.Members[host]; !isMember && host != "" { // the certificate would be valid for that member, too
		template.DNSNames = append(template.DNSNames, host)
	}
	return p.issue(r, ca, filepath.Join(membersDir, name), template)
}

func (p *Plan) operator(r Request, ca *authority, name string) error {
	if !validName.MatchString(name) {
		return errName
	}
	folder := filepath.Join(operatorsDir, name)
	if p.has(folder, certFile) {
		return fmt.Errorf("exists already; --renew %s issues a new certificate", name)
	}
	access := r.Operators[name].String()
	return errors.Join(p.askScript(name, access), p.issue(r, ca, folder, operatorTemplate(&url.URL{Scheme: accessScheme, Opaque: access})))
}

const accessScheme = "gendac-access"

// askScript adds an operator's script, with the addresses of all members.
func (p *Plan) askScript(name, access string) error {
	var members []string
	for _, member := range slices.Sorted(maps.Keys(p.Spec.Members)) {
		if api := adminAddr(p.Spec.Members[member].Addr); api != "" {
			members = append(members, admin.TLSPrefix+api)
		}
	}
	return p.render(filepath.Join(operatorsDir, name), "ask", 0o700, "@NAME@", name, "@ACCESS@", access, "@ADMIN@", strings.Join(members, " "))
}

// updateAskScripts writes the script of each existing operator again, because a member was added or may have a new address.
func (p *Plan) updateAskScripts() error {
	folders, _ := os.ReadDir(filepath.Join(p.dir, operatorsDir)) // there may be none
	for _, folder := range folders {
		cert, err := p.certificate(filepath.Join(operatorsDir, folder.Name()))
		if err != nil || len(cert.URIs) != 1 || !validName.MatchString(folder.Name()) {
			continue // not made by init
		}
		if err := p.askScript(folder.Name(), cert.URIs[0].Opaque); err != nil {
			return err
		}
	}
	return nil
}

func operatorTemplate(access ...*url.URL) *x509.Certificate {
	return &x509.Certificate{URIs: access, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
}

// renew issues a new certificate to the member and to the operator of that name.
func (p *Plan) renew(r Request, ca *authority, name string) error {
	folder := filepath.Join(operatorsDir, name)
	_, isMember := p.Spec.Members[name]
	isOperator := validName.MatchString(name) && p.has(folder, certFile)
	if !isMember && !isOperator && p.Spec.MemberTypes[name].Open {
		return nil // openType has renewed it
	}
	if !isMember && !isOperator {
		return fmt.Errorf("%s has no member or operator of this name", p.dir)
	}
	if isMember {
		if err := p.issueMember(r, ca, name); err != nil || !isOperator {
			return err
		}
	}
	was, err := p.certificate(folder)
	if err != nil {
		return err
	}
	return p.issue(r, ca, folder, operatorTemplate(was.URIs...))
}
