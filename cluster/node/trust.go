package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
)

// A member trusts the first of these that it has: certificates, a secret, the whole network, or else its own user on loopback.

const (
	hidden = "***" // stands for a secret in an Error

	peersAnswerWithin = time.Second
	peersAsked        = 8
)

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

// looksLikeSecret reports whether a path has the form of base64 or hex, and not even its directory exists.
func looksLikeSecret(path string) bool {
	_, err := os.Stat(filepath.Dir(path))
	return base64Text.MatchString(path) && strings.ContainsAny(path, "0123456789") && (err != nil || filepath.Dir(path) == ".")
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

// identity has the fields by which this member is known to the others, and knows them.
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

// trustAlarms are notices for the doctor.
func (n *Node) trustAlarms() []admin.Alarm {
	switch ring := n.remoting.Keys(); {
	case ring == nil && n.cfg.TrustNetwork:
		return []admin.Alarm{admin.Alarm{Name: model.AlarmNetworkTrusted, Text: "it trusts the network"}.Declared()}
	case ring != nil && ring.Keys().HasTwoSecrets():
		return []admin.Alarm{admin.Alarm{Name: model.AlarmTwoSecrets, Text: "it has two secrets"}.Declared()}
	default:
		return nil
	}
}

// trustLosses says why a member should not stop while another voter has a wrong secret. That voter counts as up for as long as its old
// connections last, and could not link to a new leader. A member that all others refuse is itself the one to mend, and may stop.
func (n *Node) trustLosses(ctx context.Context, member string) (losses []admin.Loss) {
	var voters []string
	for _, m := range n.core.Members() {
		if m.Voter && m.State == model.Up.String() && m.Name != member && m.Name != n.cfg.Name {
			voters = append(voters, m.Name)
		}
	}
	if len(voters) == 0 || !n.remoting.Keys().IsDerived() {
		return nil
	}
	for _, c := range (backend{n}).Examine(ctx, voters) {
		if keyring.IsUntrusted(c.Err) {
			losses = append(losses, admin.Loss{Of: admin.LossOfMajority, Why: "perhaps the majority, as the voter " + c.Member + " has another secret than " + n.cfg.Name})
		}
	}
	if member == n.cfg.Name && len(losses) == len(voters) {
		return nil
	}
	return losses
}

// checkWelcome fails for a named member without state if some of the others refuse it, and none answers. Several such members could
// otherwise found a second cluster, since they hear nothing of the first. A process of an open type waits instead: see package bootstrap.
func (c *Config) checkWelcome() error {
	if _, err := os.Stat(filepath.Join(c.DataDir, pathName(clusterGroup))); c.Type != "" || (err == nil && !c.InMemory) {
		return nil
	}
	asker, err := remoting.NewAsker(c.identity())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), peersAnswerWithin)
	defer cancel()
	addrs := c.peerAddresses(ctx)
	results := make(chan error, len(addrs))
	for _, addr := range addrs {
		go func() {
			_, _, err := asker.Ask(ctx, addr, surveyKind, []byte("{}"))
			results <- err
		}()
	}
	var refusal error
	for range addrs {
		switch err := <-results; {
		case err == nil:
			return nil
		case errors.Is(err, keyring.ErrUntrusted) && !errors.Is(err, remoting.ErrOtherCluster):
			refusal = fmt.Errorf("this member has no state, and does not start beside a member that it cannot talk to: %w", err)
		}
	}
	return refusal
}

// peerAddresses returns those of a few other named members.
func (c *Config) peerAddresses(ctx context.Context) (addrs []string) {
	var found []member.Member
	if !c.addressed {
		found, _ = c.Discovery.List(ctx) // a failure shows when the member joins
	}
	for name, m := range c.Spec.Members {
		found = append(found, member.Member{Name: name, Addr: m.Addr})
	}
	for _, m := range found {
		_, isNamed := c.Spec.Members[m.Name]
		isPeer := isNamed && m.Name != c.Name && m.Addr != ""
		if isPeer && !slices.Contains(addrs, m.Addr) {
			addrs = append(addrs, m.Addr)
		}
	}
	return addrs[:min(len(addrs), peersAsked)]
}
