package node

import (
	"log/slog"

	"github.com/gendac/gendac/cluster/store"
)

// Specification is what the cluster runs by, with its version. As long as this member knows of none in the dictionary it is what the
// member was started with, as version zero. It asks nobody, and is for any goroutine. Nobody may change what it leads to.
func (n *Node) Specification() *store.Specification {
	if n.records != nil {
		if s := n.records.Specification(); s != nil {
			return s
		}
	}
	return n.own
}

// watchSpecification follows each version that this member comes to run by.
func (n *Node) watchSpecification() {
	news := make(chan struct{}, 1)
	feed := n.records.Feed(store.OnlySpecification, func() { news <- struct{}{} }) // it rings once for all that waits
	defer feed.Close()
	for first := true; ; {
		select {
		case <-news:
		case <-n.ended:
			return
		}
		s := feed.Take().Specification
		if s == nil {
			continue
		}
		attrs := []any{slog.String("version", s.String()), slog.String("by", s.By), slog.String("reason", s.Why)}
		if first && !n.cfg.joined && s.Spec.Digest() != n.own.Digest {
			n.cfg.Logger.Warn("this member was started with another specification, and runs by the cluster's", append(attrs, slog.String("own", n.own.Digest))...)
		} else {
			n.cfg.Logger.Info("specification", attrs...)
		}
		first = false
		n.roles.TouchAll() // a role may need other applications now
		n.keepSpecification(s)
		n.follow(s)
	}
}
