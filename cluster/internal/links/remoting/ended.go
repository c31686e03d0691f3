package remoting

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
)

// endedKind is the question by which a member's guard says that nothing of the member runs any more. It is no member's own word: it comes
// when that is gone.
const endedKind = "ended"

// ErrNotBelieved is why TellEnded has changed nothing: the member that was told has no link to that process, or the secret is another one.
var ErrNotBelieved = errors.New("remoting: the end of the member is not believed")

// endedBody is JSON on the wire.
type endedBody struct {
	Incarnation uint64 `json:"incarnation"`
	Secret      string `json:"secret"`
}

// ended hands a message to the shell, which knows the seal.
type ended struct {
	name     string
	ev       Ended
	believed chan bool
}

// TellEnded tells the member at addr that the process of a.Name with that incarnation has ended, and that nothing of it runs any more. The
// secret is that of Config.Seal; without one, nothing is believed, and nobody is warned. Errors: ErrNotBelieved, and those of Ask.
func (a *Asker) TellEnded(ctx context.Context, addr string, incarnation uint64, secret string) error {
	about, err := json.Marshal(endedBody{incarnation, secret})
	if err != nil {
		return err
	}
	_, answer, err := a.Ask(ctx, addr, endedKind, about)
	if err == nil && len(answer) == 0 {
		return ErrNotBelieved
	}
	return err
}

// hearEnded answers that with something if it is believed.
func (r *Remoting) hearEnded(ctx context.Context, from string, about []byte) ([]byte, error) {
	var body endedBody
	if err := json.Unmarshal(about, &body); err != nil {
		return nil, err
	}
	if body.Secret == "" {
		return nil, nil // a rehearsal
	}
	asked := ended{from, Ended{body.Incarnation, body.Secret}, make(chan bool, 1)}
	r.tell(asked)
	select {
	case believed := <-asked.believed:
		if believed {
			return []byte("believed"), nil
		}
		r.stats.refused.Add(1)
		if r.warn.allow("ended " + from) {
			r.log.Warn("the end of a member is not believed", slog.String("member", from), slog.String("incarnation", hex(body.Incarnation)))
		}
		return nil, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (g *shell) ended(m ended) {
	l, known := g.links[m.name]
	m.believed <- known && l.proven(m.ev)
	g.step(m.name, m.ev)
}
