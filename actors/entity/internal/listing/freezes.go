package listing

import (
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
)

// Freezes are the filters of the commands that are dropping or parking messages. A unit begins no attempt at a message that one of them
// selects. The zero value is ready, and the methods are for any goroutine.
type Freezes struct {
	mu  sync.Mutex
	all []freeze
}

type freeze struct {
	filter *wire.MessageSurvey
	until  time.Time
}

// Set freezes the messages of a filter for a time from now on. Zero ends the freeze.
func (fs *Freezes) Set(filter *wire.MessageSurvey, d time.Duration) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.all = slices.DeleteFunc(fs.all, func(f freeze) bool { return f.isOver() || proto.Equal(f.filter, filter) })
	if d > 0 {
		fs.all = append(fs.all, freeze{filter, time.Now().Add(d)})
	}
}

// Has reports whether a message is frozen. A filter of parked messages also freezes failing ones, which may be parked before the command
// reaches them.
func (fs *Freezes) Has(m storage.Message, hasFailed bool) bool {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.all {
		hasState := hasFailed || f.filter.GetLeast() == waiting
		if f.isOver() || !hasState || !selectsEnvelope(f.filter, m) {
			continue
		}
		if _, typeName := delivery.Content(m); selectsType(f.filter, typeName) {
			return true
		}
	}
	return false
}

func (f freeze) isOver() bool { return !time.Now().Before(f.until) }
