package node

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

// A member trusts the first of these that it has: certificates, a secret, the whole network, or else its own user on loopback.

// hidden stands for a secret in an Error.
const hidden = "***"

// givenSecret returns the cluster's secret, which is zero if there is none or certificates take its place.
func (c *Config) givenSecret() keyring.Secret {
	switch {
	case c.TLS != nil:
		return keyring.Secret{}
	case c.Secret != "" || c.SecretFile != "":
		return keyring.Secret{Text: c.Secret, File: c.SecretFile}
	default:
		return keyring.Secret{Text: os.Getenv(keyring.SecretVariable)}
	}
}

func (c *Config) hasCredentials() bool { return c.TLS != nil || c.givenSecret().IsGiven() }

// findSecret checks the secret of the links, and notes it in c.
func (c *Config) findSecret() (err error) {
	switch {
	case c.Secret != "" && c.SecretFile != "":
		return &Error{"SecretFile", c.SecretFile, "is given, and Secret too: give one of the two"}
	case c.TLS != nil && (c.Secret != "" || c.SecretFile != ""):
		return &Error{"TLS.CertFile", c.TLS.CertFile, "is given, and a secret too: members prove who they are in one of the two ways"}
	}
	c.secret = c.givenSecret()
	if !c.hasCredentials() && !c.TrustNetwork && !localuser.CanCheck() {
		if c.secret.Text, err = localuser.Secret(); err != nil {
			return &Error{"Secret", "", "must be given: " + err.Error()}
		}
	}
	if !c.secret.IsGiven() {
		return nil
	}
	bad, isBad := errors.AsType[*keyring.Error](c.secret.Check())
	switch {
	case !isBad:
		return nil
	case looksLikeSecret(c.SecretFile):
		return &Error{"SecretFile", hidden, bad.Problem + " (it takes the name of a file, and this looks like a secret)"}
	case c.SecretFile != "":
		return &Error{"SecretFile", c.SecretFile, bad.Problem}
	case c.Secret != "":
		return &Error{"Secret", hidden, bad.Problem}
	default:
		return &Error{keyring.SecretVariable, hidden, bad.Problem}
	}
}

// looksLikeSecret reports whether a path has the form of base64 or hex, and names no directory that exists.
func looksLikeSecret(path string) bool {
	if !base64Text.MatchString(path) || !strings.ContainsAny(path, "0123456789") {
		return false
	}
	_, err := os.Stat(filepath.Dir(path))
	return err != nil || filepath.Dir(path) == "."
}

var base64Text = regexp.MustCompile(`^[A-Za-z0-9+/=]{24,}$`)

// checkClosed refuses an address at which other machines would reach a member that cannot tell them from its peers.
func (c *Config) checkClosed() error {
	if c.hasCredentials() || c.TrustNetwork {
		return nil
	}
	for _, at := range []struct{ field, addr string }{{"Bind", c.Bind}, {"Advertise", c.Advertise}} {
		if _, _, err := net.SplitHostPort(at.addr); err == nil && !adminserver.IsLocal(at.addr) {
			return &Error{at.field, at.addr, "whoever reaches this address would be an admin of the cluster. Make a secret with \"" + keyring.MakeSecret +
				"\", and give the same to all members, in " + keyring.SecretVariable + " or --secret-file. Give --trust-network instead " +
				"if only members reach the address, or while the others run without a secret"}
		}
	}
	return nil
}

// identity returns the name and the credentials with which this member makes connections.
func (c *Config) identity() remoting.Config {
	return remoting.Config{Name: c.Name, Cluster: c.Cluster, Type: c.Type, TLS: c.TLS, Secret: c.secret, OwnUser: !c.TrustNetwork}
}

// identity is Config.identity of a running member. It has the secret that is in use, whatever has become of its file.
func (n *Node) identity() remoting.Config {
	self := n.cfg.identity()
	self.OpenType = n.core.OpenType
	if ring := n.remoting.Keys(); ring.IsDerived() {
		self.Secret = ring.Keys().Secret()
	}
	return self
}
