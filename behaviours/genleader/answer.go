package genleader

// From names the caller that a Reply answers. It is good for one reply.
type From struct {
	Member Member
	Seq    uint64
}

// An Answer is the leader's decision about a call. Make one with Reply, Broadcast, ReplyAfter, Wait, NoReply or Stop.
type Answer struct {
	reply     []byte
	replies   bool
	message   []byte
	broadcast bool
	waits     bool // see Wait
	isTaken   bool // the leader may have broadcast for the call already, so no refusal may say that nothing was done
	stop      error
	refusal   error // see refusing
}

func (a Answer) leavesWaiting() bool {
	fails := a.stop != nil || a.refusal != nil
	return !a.replies && !a.broadcast && !fails
}

// confirming turns the answer to a cast into one that tells the sender's member only that the cast was handled.
func (a Answer) confirming() Answer {
	return Answer{message: a.message, broadcast: a.broadcast, replies: !a.broadcast, stop: a.stop}
}

// Reply answers the caller and changes nothing. The reply leaves when a majority has the earlier broadcasts and has confirmed that this member
// still leads. That of a [Pipelined] behaviour leaves at once.
func Reply(reply []byte) Answer { return Answer{reply: reply, replies: true} }

// Broadcast sends msg to every member; the caller gets what FromLeader returns on the caller's member.
func Broadcast(msg []byte) Answer { return Answer{message: msg, broadcast: true} }

// ReplyAfter sends msg to every member and answers the caller with reply once a majority has it.
func ReplyAfter(msg, reply []byte) Answer {
	return Answer{message: msg, broadcast: true, reply: reply, replies: true}
}

// NoReply leaves the caller waiting for a later Election.Reply, or for its deadline. If the leader changes first, the call fails with
// ErrUncertain, unless the log shows that nothing was broadcast since.
//
// Calls that get no reply raise a notice. They fail a canary only if the former release has answered all calls. If callers may rightly wait
// in vain, return [Wait].
func NoReply() Answer { return Answer{} }

// Wait is [NoReply] for a caller that may rightly wait in vain, such as at an empty job queue or for a lock that is held. If the call ends
// without a reply, that raises no alarm and fails no canary. Keep the From, and answer with Election.Reply.
func Wait() Answer { return Answer{waits: true} }

// Stop ends the local instance with reason.
func Stop(reason error) Answer { return Answer{stop: reason} }

// Answers are the results of AskCandidates. Each candidate is in one of the two maps.
type Answers struct {
	Good   map[Member][]byte
	Failed map[Member]error // ErrUnreachable, ErrNoAnswer, or what HandleCall returned, whose text alone crosses the wire
}
