package node

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/links/join"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
)

const (
	joinFor       = time.Minute     // the default of Config.JoinFor
	confirmWithin = 2 * time.Second // for a majority to say that there is no later specification
	keptName      = reservedGroups + "specification"
)

// WithSpec returns c with a Spec. If c has one, that is all. Else it asks the members at c.Join, those that c.Discovery finds, and those
// of the specification that this member has kept in its directory, for the specification of c.Cluster. What a member says that is in
// contact with a leader counts; else the latest version that is known, here or there. So a member can start while it reaches nobody.
//
// Start calls it too. Call it yourself to end the wait with ctx, or to need something of the specification for c. Without ctx the wait
// ends after c.JoinFor, or after 10 s if this member has kept a specification. The log says what is waited for.
//
// Errors: *Error for c; join.ErrNotMember, join.ErrRefused for another cluster or secret, join.ErrNoSpecification if nobody has answered,
// *disk.CorruptError for the file; or why ctx has ended.
func (c Config) WithSpec(ctx context.Context) (Config, error) {
	if err := c.checkOpen(); err != nil {
		return c, err
	}
	if err := c.findSecret(); err != nil {
		return c, err
	}
	switch {
	case c.Spec != nil:
		return c, nil
	case c.Cluster == "":
		return c, &Error{"Spec", "", "must be given, or Cluster, and Join or Discovery to ask for the specification"}
	case c.Name == "":
		return c, &Error{"Name", "", "must be given"}
	}
	if err := c.checkJoin(); err != nil {
		return c, err
	}
	if err := c.checkClosed(); err != nil && !strings.HasPrefix(c.Bind, ":") { // Start may yet find a loopback host for that
		return c, err
	}
	if err := c.keepState(); err != nil {
		return c, err
	}
	self := c.identity()
	if c.Type == "" {
		self.OpenType = func(string) string { return "" } // a named member takes its specification from a named one
	}
	asker, err := remoting.NewAsker(self)
	if err != nil {
		return c, err
	}
	look := join.Config{
		Cluster: c.Cluster, Name: c.Name, Type: c.Type, Within: cmp.Or(c.JoinFor, joinFor), Asker: asker, Addrs: c.Join, Logger: c.Logger,
	}
	if c.Logger == nil {
		look.Logger = slog.New(slog.DiscardHandler)
	}
	look.Logger = look.Logger.With(slog.String("node", c.Name))
	if c.Discovery != nil {
		look.List = func(ctx context.Context) ([]member.Member, error) { return c.Discovery.List(ctx) }
	}
	if c.DataDir != "" {
		look.File = filepath.Join(c.DataDir, keptName)
	}
	found, err := join.Find(ctx, look)
	if err != nil {
		return c, err
	}
	c.Spec, c.joined = found.Spec, true
	return c, nil
}

// tellSpecification answers a member that starts without a specification. It is called from any goroutine.
func (n *Node) tellSpecification(ctx context.Context, from string, _ []byte) ([]byte, error) {
	confirmed := n.core.Group().View().Leader != genleader.Member{} && n.core.UpToDate(ctx, confirmWithin)
	s := n.core.Specification()
	n.cfg.Logger.Info("a member asks for the specification", slog.String("member", from), slog.String("version", s.String()))
	return join.Reply(s, from, confirmed && s.Number > 0), nil
}

// checkJoin refuses an address at which no member can be.
func (c *Config) checkJoin() error {
	for _, addr := range c.Join {
		if host, port, err := net.SplitHostPort(addr); err != nil || !dialable(host, port) || strings.ContainsAny(addr, " \t,") {
			return &Error{"Join", addr, "must be host:port of a member"}
		}
	}
	return nil
}
