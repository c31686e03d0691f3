package departure

import "sync"

// KeptMail is what the actor of a failed role has not handled.
type KeptMail interface {
	// GiveUp makes dead letters of the mail. It does not block.
	GiveUp()
}

// A Succession passes mail from a role that has failed to its restart in place. All entries of one role and epoch share it. The controller
// ends it as soon as it knows that no restart follows. A nil Succession has ended.
type Succession struct {
	mu       sync.Mutex
	hasEnded bool
	mail     KeptMail
}

// Keep reports whether a restart may follow, which then finds the mail. It is false for a second actor of one role.
func (s *Succession) Keep(mail KeptMail) bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.hasEnded && s.mail == nil {
		s.mail = mail
	}
	return s.mail == mail
}

// Kept returns the mail of the latest failure, or nil.
func (s *Succession) Kept() KeptMail {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mail
}

// Forget undoes Keep, once a restart has taken the mail.
func (s *Succession) Forget(mail KeptMail) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mail == mail {
		s.mail = nil
	}
}

// End gives up the mail that is kept.
func (s *Succession) End() {
	if s == nil {
		return
	}
	s.mu.Lock()
	mail := s.mail
	s.hasEnded, s.mail = true, nil
	s.mu.Unlock()
	if mail != nil {
		mail.GiveUp()
	}
}
