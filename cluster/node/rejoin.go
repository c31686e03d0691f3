package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/gendac/gendac/cluster/member"
)

const rejoinPause = time.Second

// slowJoins is how often a member tries to join a discovery that does not answer in time, before it fails to start.
const slowJoins = 5

// joinPatiently tries again while a discovery is only slow, as an agent is when many members start at once. A member that can start without
// its discovery tries only once.
func joinPatiently(discovery member.Discovery, self member.Member, mayGoOn func(error) bool) (member.Session, error) {
	for tries := 1; ; tries++ {
		ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
		session, err := discovery.Join(ctx, self)
		cancel()
		if tries == slowJoins || !errors.Is(err, context.DeadlineExceeded) || mayGoOn(err) {
			return session, err
		}
	}
}

// mayGoOnWithout says whether a member can start although it could not join its discovery. One that has been in the cluster can: the
// others keep its address, and link to it.
func (n *Node) mayGoOnWithout(failed error) bool {
	_, invalid := errors.AsType[*member.Error](failed)
	_, taken := errors.AsType[*member.ConflictError](failed)
	if invalid || taken || n.cfg.DataDir == "" {
		return false
	}
	_, err := os.Stat(filepath.Join(n.cfg.DataDir, keptName))
	return err == nil
}

// A lateSession joins a discovery as soon as that answers. Until then its view has the member alone, and the error.
type lateSession struct {
	*member.Feed
	cancel func()
	tried  chan struct{}  // closed when the attempts have ended
	joined member.Session // set before that; nil: none has succeeded
}

func joinLater(discovery member.Discovery, self member.Member, failed error) *lateSession {
	ctx, cancel := context.WithCancel(context.Background())
	s := &lateSession{Feed: member.NewFeed(), cancel: cancel, tried: make(chan struct{})}
	s.alone(self, failed)
	go func() {
		s.joined = s.keepTrying(ctx, discovery, self)
		close(s.tried)
		if s.joined != nil {
			for view := range s.joined.Views() {
				s.Publish(view)
			}
		}
	}()
	return s
}

func (s *lateSession) alone(self member.Member, why error) {
	s.Publish(member.View{Members: []member.Member{self}, Source: member.Unreachable, Err: why})
}

func (s *lateSession) keepTrying(ctx context.Context, discovery member.Discovery, self member.Member) member.Session {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(rejoinPause):
		}
		inTime, cancel := context.WithTimeout(ctx, joinTimeout)
		session, err := discovery.Join(inTime, self)
		cancel()
		if err == nil {
			return session
		}
		s.alone(self, err)
	}
}

// Leave implements member.Session.
func (s *lateSession) Leave(ctx context.Context) error {
	defer s.Close()
	s.cancel()
	select {
	case <-s.tried:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if s.joined == nil {
		return nil
	}
	return s.joined.Leave(ctx)
}
