package turn

// A batch is stored when it reaches one of these bounds.
const (
	maxTurns = 128
	maxParts = 256     // leaves room in one transaction of a cluster's dictionary
	maxBytes = 8 << 20 // a batch keeps the record of each turn
)

// A Load is the size of a batch, or of one turn.
type Load struct {
	Turns, Replies, Messages, Bytes int
}

// Add returns the sum of two loads.
func (l Load) Add(other Load) Load {
	return Load{l.Turns + other.Turns, l.Replies + other.Replies, l.Messages + other.Messages, l.Bytes + other.Bytes}
}

// IsFull reports whether a batch takes no further turn.
func (l Load) IsFull() bool {
	const partsOfMessage = 4
	return l.Turns >= maxTurns || l.Replies+partsOfMessage*l.Messages >= maxParts || l.Bytes >= maxBytes
}

// Batchable returns the job of a turn that may wait in a batch. Call it after the verdict Commit. Such a turn is one whole job of which
// nothing is stored yet, so the job can run again if an earlier turn of the batch is refused.
func Batchable[J Open](a Actor, open []J) (job J, is bool) {
	if a.Ended || a.Deletes || a.OwesReplies {
		return job, false
	}
	count := 0
	for _, o := range open {
		if !o.Core().Closed {
			job = o
			count++
		}
	}
	if count != 1 {
		return job, false
	}
	j := job.Core()
	isPartlyStored := j.exposed || j.marked
	return job, j.IsUnderWay() && j.Standing == Concluded && !j.Alone && !isPartlyStored
}
