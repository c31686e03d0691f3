package delivery

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
)

const (
	// OwnNames begins the names of gendac's own messages.
	OwnNames = "\x00"
	// WakeName names the message that starts a genstatem for its earliest timeout.
	WakeName = OwnNames + "timeouts"
)

// The types of messages that have none.
const (
	TimeoutType = "timeout"
	damagedType = "damaged"
)

// An ID names one stored message of a group. A replacement or a repetition has another.
type ID string

const idBytes = 12

// IDOf returns the id of a stored message.
func IDOf(m storage.Message) ID {
	sum := sha256.Sum256(dictstore.AppendTexts(nil, m.To.Key, m.Ref, strconv.FormatUint(timing.Micros(m.Due), 16)))
	return ID(hex.EncodeToString(sum[:idBytes]))
}

// NewSentID returns the random id that a sender gives a message.
func NewSentID() []byte {
	id := make([]byte, idBytes)
	_, _ = rand.Read(id) // it never fails
	return id
}

// Content returns what a stored message holds, and the name of its type. The content of a timeout or a damaged message is nil.
func Content(m storage.Message) (durable *wire.Durable, typeName string) {
	durable = &wire.Durable{}
	switch {
	case m.Name == WakeName:
		return nil, TimeoutType
	case proto.Unmarshal(m.Body, durable) != nil || durable.GetMessage() == nil:
		return nil, damagedType
	}
	return durable, durable.GetMessage().GetType()
}

// TagOfMessage returns the tag of a stored message. Each repetition has its own.
func TagOfMessage(m storage.Message) Tag {
	durable, _ := Content(m)
	return TagOf(m.To.Group, m.To.Key, string(durable.GetId())+dictstore.Hex(timing.Micros(m.Due)))
}

// BeforeTimed returns the position in an inbox that precedes the messages with a time. The message is any of that inbox.
func BeforeTimed(m storage.Message) *storage.Message {
	m.Due = timing.FromMicros(1)
	return &m
}

// IsOwnReminder reports whether an entity has sent a message to itself with a delay, or with Every. A named message without a delay is
// due when it was sent. In a stored message, the two times may come from two readings of the clock, and differ a little.
func IsOwnReminder(m storage.Message) bool {
	if m.From != m.To || m.Due.IsZero() {
		return false
	}
	durable, _ := Content(m)
	return m.Name == "" || durable.GetEvery() > 0 || m.Due.Sub(timing.FromMicros(durable.GetSent())) >= time.Millisecond
}

// recurs reports whether a parked message gets another attempt now, because it is repeated.
func recurs(h History, m storage.Message, now time.Time) bool {
	if h.Again.Sub(now) > maxPause && h.Again.Sub(now)-maxPause > periodOf(m) { // a clock that was ahead has planned it
		h.Again = now
	}
	return h.MayRecur(now) && periodOf(m) > 0
}

func periodOf(m storage.Message) time.Duration {
	durable, _ := Content(m)
	return time.Duration(durable.GetEvery())
}

// Describe names the sender and the type of a message, for failure records and the log.
func Describe(m storage.Message, typeName string) string {
	return fmt.Sprintf("from %.64q of %s, a %s", m.From.Key, m.From.Group, typeName)
}

// An Attempt is a stored message, opened to be handled once.
type Attempt struct {
	storage.Message
	ID       ID
	TypeName string
	Content  *wire.Durable // nil for the timeout of a genstatem, and for a damaged message
	Again    time.Time     // when the message is due next; zero if it is not repeated
	Number   int           // counts the attempts from 1; AttemptLog.Begin sets it

	Loss atomic.Pointer[Loss] // the calls of the handler set it
}

// Open returns an attempt at a message, also with the error that says that the message is damaged.
func Open(m storage.Message) (*Attempt, error) {
	a := &Attempt{Message: m, ID: IDOf(m)}
	a.Content, a.TypeName = Content(m)
	if a.Content == nil && m.Name != WakeName {
		return a, fmt.Errorf("entity: the stored message is damaged: %.40q", m.Body)
	}
	return a, nil
}

// PlanRepetition sets Again, given the cluster's time.
func (a *Attempt) PlanRepetition(now time.Time) {
	a.Again = nextDue(a.Due, time.Duration(a.Content.GetEvery()), now)
}

// DeliveryID returns the idempotency key that a handler gets. It is the same in all attempts, and differs between repetitions.
func (a *Attempt) DeliveryID() string {
	id := hex.EncodeToString(a.Content.GetId())
	switch {
	case id == "":
		return string(a.ID)
	case a.Content.GetEvery() > 0:
		return id + "-" + dictstore.Hex(timing.Micros(a.Due))
	}
	return id
}

// nextDue returns the first repetition after now; zero for a message that is not repeated.
func nextDue(due time.Time, every time.Duration, now time.Time) time.Time {
	if every <= 0 {
		return time.Time{}
	}
	missed := max(0, now.Sub(due)) / every
	return timing.RoundUp(due.Add(missed * every).Add(every))
}
