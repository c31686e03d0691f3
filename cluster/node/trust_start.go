package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
)

const (
	peersAnswerWithin = time.Second
	peersAsked        = 8
)

// checkNotRefused fails for a named member without state if some of the others refuse it, and none answers. Several such members could
// otherwise found a second cluster, since they hear nothing of the first. A process of an open type waits instead: see package bootstrap.
func (c *Config) checkNotRefused() error {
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
