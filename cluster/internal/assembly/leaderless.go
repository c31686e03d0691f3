package assembly

import "github.com/gendac/gendac/cluster/internal/admission"

// Members without a leader ask each other for admission again and again. This file has what they learn from that besides the verdict.

// inform learns from a request, and adds to its answer what helps a process that finds no leader.
func (n *Member) inform(request admission.Request, answer admission.Answer) admission.Answer {
	if answer.Code == admission.NotLeader && answer.Members != nil {
		n.sight(request)
		answer.Moved = n.moved()
	}
	return answer
}

// overhear learns from any answer, whether or not it decides the round.
func (n *Member) overhear(answer admission.Answer) {
	n.hearOfMoves(answer.Moved)
}
