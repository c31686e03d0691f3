package entity

import (
	"fmt"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/behaviours/process"
)

// An application is what all instances of one Kind.App share.
type application struct {
	props   *actor.Props
	config  Config
	release string                   // the import path of the package that has made its Kind
	handled map[string]*gotypes.Type // by name, the messages of a Kind's handlers
	givenUp sync.Map                 // a surrender for each activeOn whose unit was given up for want of its store

	keepsDay  bool // Config.Remember was zero: see storeconn.Config
	contract  shape.Contract
	rehearsal *rehearsal // nil outside of package entitytest
}

// activeOn names an instance on one member.
type activeOn struct {
	system   *actor.ActorSystem
	instance string
}

// A surrender keeps a unit from being restarted in place.
type surrender struct {
	at  time.Time
	why error
}

// decode returns the message that an entity of the application gets for a request.
func (a *application) decode(name string, body []byte) (any, error) {
	if isJSON(name) {
		return a.config.Exposed.decode(name[len(jsonPrefix):], body)
	}
	msg, err := unpackAs(a.handled[name], name, body, a.release)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", process.ErrUnsupported, err)
	}
	return msg, nil
}
