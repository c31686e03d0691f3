package delivery

const (
	// Page is how many messages are read at once, unless some wait.
	Page = 64
	// MaxPage bounds the read of undelayed messages. If that many wait, those behind them wait too.
	MaxPage = 4096
)

// A Sender is the address of an entity.
type Sender struct{ Group, Key string }

// A Letter is a stored message of any type M, with what decides its order.
type Letter[M any] struct {
	Message M
	From    Sender
	Timed   bool // it has a time, and so no order
}

// An Action is what the shell does next in a pass.
type Action uint8

// The actions.
const (
	ReadAll   Action = iota // read a page from the beginning of the inbox, and call Read
	ReadTimed               // read a page of the messages with a time that follow Step.Letter, and call Read
	Deliver                 // Step.Letter; call Keep if the message stays in the store
	Finish                  // every due message has been looked at
	GiveUp                  // some have not, because too many wait before them
	Yield                   // to other keys; more messages are due
)

// A Step is an Action with its arguments.
type Step[M any] struct {
	Action Action
	Letter *Letter[M] // for ReadTimed, nil means from the first message with a time
	Limit  int
}

// A Pass goes through the due messages of one key, in rounds: a page of undelayed messages, and a page of those with a time. The
// undelayed ones are read from the beginning each time, because only one read shows a sender's messages without a gap. The zero value
// is ready.
type Pass[M any] struct {
	page    []Letter[M] // the rest of the latest read
	reading Step[M]     // the latest read; its Limit is zero before the first
	isWhole bool        // that read has shown the whole inbox

	moreUndelayed bool
	isJammed      bool // MaxPage undelayed messages wait
	kept          int  // undelayed messages of this round that stay in the store
	blocked       map[Sender]bool
	cursor        *Letter[M] // the last of a full page of messages with a time

	delivered int
}

// Next returns the next step. Waits reports whether a message has failed, and is not to be tried now. IsAwaited says that other keys
// wait at the gate.
func (p *Pass[M]) Next(waits func(*Letter[M]) bool, isAwaited bool) Step[M] {
	for len(p.page) > 0 {
		l := &p.page[0]
		p.page = p.page[1:]
		if waits(l) || (!l.Timed && p.blocked[l.From]) {
			p.Keep(l)
			continue
		}
		p.delivered++
		return Step[M]{Action: Deliver, Letter: l}
	}
	step := p.afterPage(isAwaited)
	if step.Action == ReadAll {
		p.kept, p.blocked = 0, nil
	}
	p.reading = step
	return step
}

func (p *Pass[M]) afterPage(isAwaited bool) Step[M] {
	readAll := Step[M]{Action: ReadAll, Limit: min(Page+2*p.kept, MaxPage)}
	readTimed := Step[M]{Action: ReadTimed, Letter: p.cursor, Limit: Page}
	p.isJammed = p.kept >= MaxPage
	isOver := p.cursor == nil && (!p.moreUndelayed || p.isJammed)
	switch {
	case p.reading.Limit == 0:
		return readAll
	case p.isWhole:
		return Step[M]{Action: Finish}
	case p.reading.Action == ReadAll:
		return readTimed
	case isOver && p.isJammed:
		return Step[M]{Action: GiveUp}
	case isOver:
		return Step[M]{Action: Finish}
	case isAwaited && p.delivered >= Page:
		return Step[M]{Action: Yield}
	case p.isJammed:
		return readTimed
	}
	return readAll
}

// Read takes the page that the latest step has asked for.
func (p *Pass[M]) Read(page []Letter[M]) {
	isFull := len(page) >= p.reading.Limit
	p.page = page
	switch {
	case p.reading.Action == ReadTimed && isFull:
		p.cursor = &page[len(page)-1]
	case p.reading.Action == ReadTimed:
		p.cursor = nil
	case isFull:
		p.moreUndelayed = !page[len(page)-1].Timed
		for len(p.page) > 0 && p.page[len(p.page)-1].Timed { // their own page follows
			p.page = p.page[:len(p.page)-1]
		}
	default:
		p.isWhole = true
	}
}

// Keep notes that a message stays in the store. The later undelayed messages of its sender wait behind it.
func (p *Pass[M]) Keep(l *Letter[M]) {
	if l.Timed {
		return
	}
	if p.blocked == nil {
		p.blocked = map[Sender]bool{}
	}
	p.kept++
	p.blocked[l.From] = true
}

// PutOff is Keep for the message of the latest Deliver, if that was not even tried.
func (p *Pass[M]) PutOff(l *Letter[M]) {
	p.delivered--
	p.Keep(l)
}
