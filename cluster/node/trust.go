package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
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
	case c.SecretFile != "":
		return &Error{"SecretFile", c.SecretFile, bad.Problem}
	case c.Secret != "":
		return &Error{"Secret", hidden, bad.Problem}
	default:
		return &Error{keyring.SecretVariable, hidden, bad.Problem}
	}
}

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

// trustAlarms has the doctor's notice of a member that trusts the network.
func (c *Config) trustAlarms() []admin.Alarm {
	if c.TLS != nil || c.secret.IsGiven() || !c.TrustNetwork {
		return nil
	}
	return []admin.Alarm{admin.Alarm{Name: model.AlarmNetworkTrusted, Text: "it trusts the network"}.Declared()}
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
