package assembly

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// preferAfter is how long a member of a higher rank must have been well before it is handed leadership. It makes no
// difference to applications who leads, so it is not hurried: a member that returned a moment ago may go again.
const preferAfter = time.Minute

// electorate is what the spec says of who votes. A group that names its own candidates keeps what it says.
func (n *Member) electorate(cfg *genleader.Config) {
	s := n.Specification().Spec
	e := s.Electorate
	if len(cfg.Candidates) == 0 {
		cfg.Candidates = s.Candidates()
		if n.Specification().Number == 0 && cfg.BootstrapAfter == 0 { // the candidates come from the file
			cfg.BootstrapAfter = listenFor(s)
		}
		if cfg.Expect == 0 {
			cfg.Expect = e.Expect
			if n.cfg.Joined || n.Specification().Number > 0 { // a stored version may have the value of a smaller cluster
				cfg.Expect = max(e.Expect, len(s.Members)/2+1)
			}
		}
	}
	if cfg.MaxVoters == 0 {
		cfg.MaxVoters = e.MaxVoters
	}
	if cfg.ForgetAfter == 0 {
		cfg.ForgetAfter = time.Duration(e.ForgetAfter)
	}
	if cfg.PreferAfter == 0 {
		cfg.PreferAfter = preferAfter
	}
	if cfg.Cluster == "" {
		cfg.Cluster = s.Cluster
	}
	cfg.Witness = cfg.Witness || s.Members[n.cfg.Name].Witness
}
