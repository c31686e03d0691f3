package entity

import (
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
)

// A rehearsal is how package entitytest watches an application. With one, handlers get a freshly decoded state in each turn.
type rehearsal struct {
	sent    func(m storage.Message, content any) // a durable message has been stored
	drifted func(why string)
}

// Rehearse is for package entitytest, which calls it before the first Start.
func (h *host) Rehearse(sent func(storage.Message, any), drifted func(string)) {
	h.rehearsal = &rehearsal{sent, drifted}
}

// Contract is for package entitytest.
func (h *host) Contract() shape.Contract { return h.contract }

// showSent passes stored messages to the rehearsal. The content of one that cannot be decoded is the error.
func (a *application) showSent(messages []storage.Message) {
	for _, m := range messages {
		if letter, err := delivery.Open(m); err == nil && letter.Content != nil {
			content, err := a.decode(letter.TypeName, letter.Content.GetMessage().GetBody())
			if err != nil {
				content = err
			}
			a.rehearsal.sent(m, content)
		}
	}
}
