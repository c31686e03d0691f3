package assembly

import (
	"errors"
	"log/slog"
	"os"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// Specification implements node.Node.Specification.
func (n *Member) Specification() *store.Specification {
	if n.records != nil {
		if s := n.records.Specification(); s != nil {
			return s
		}
	}
	return n.cfg.Own
}

// watchSpecification follows each version that this member comes to run by.
func (n *Member) watchSpecification() {
	news := make(chan struct{}, 1)
	feed := n.records.Feed(store.OnlySpecification, func() { news <- struct{}{} }) // it rings once for all that waits
	defer feed.Close()
	openRouters(n, n.Specification().Units)
	waits.Set(n.cfg.System, Waits(n.Specification().Spec))
	var version uint64
	for {
		select {
		case <-news:
		case <-n.ended:
			return
		}
		s := feed.Take().Specification
		if s == nil {
			continue
		}
		openRouters(n, s.Units)  // an admission may add units too
		if s.Number == version { // only the admissions have changed
			n.follow(s)
			continue
		}
		n.cfg.Logger.Info("specification", versionAttrs(s)...)
		version = s.Number
		setWaits(n, s.Spec)
		n.roles.TouchAll() // a role may need other applications now
		n.thin.serve(n.cfg, s)
		n.keepSpecification(s)
		n.follow(s)
	}
}

// warnOfOtherFile logs that the member's file differs from the cluster's latest specification, if it does.
func warnOfOtherFile(cfg *Config, latest *store.Specification) {
	if own := ownFile(cfg, latest); own != "" && own != latest.Spec.Digest() {
		cfg.Logger.Warn("this member was started with another specification, and uses the cluster's", append(versionAttrs(latest), slog.String("own", own))...)
	}
}

func versionAttrs(s *store.Specification) []any {
	return []any{slog.String("version", s.String()), slog.String("by", s.By), slog.String("reason", s.Why)}
}

// keepSpecification lets this member start with s when it reaches nobody.
func (n *Member) keepSpecification(s *store.Specification) {
	if n.store == nil {
		return
	}
	err := n.store.KeepSpecification(s)
	if err != nil && !errors.Is(err, os.ErrClosed) {
		n.cfg.Logger.Error("the specification is not kept: without its file, this member starts only while others run", slog.Any("err", err))
	}
}
