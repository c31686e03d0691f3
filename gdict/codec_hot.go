package gdict

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Nearly all that is ever written are the few operations of this table, alone or in a transaction with conditions on revisions, and their
// replies. These are written and read by hand, because protobuf's general code would cost more than applying them. The bytes are the
// same. Whatever is unusual in any way, such as a field that is not in its order or not known, is left to the general code: it alone
// decides what is refused, and why.

// The hot kinds, by their fields in Op.
const (
	hotStore           protowire.Number = 2
	hotErase           protowire.Number = 3
	hotUpdateCounter   protowire.Number = 4
	hotCompareAndStore protowire.Number = 5
	hotTxn             protowire.Number = 6
)

// The other fields of Op, those of Txn, and those of Reply.
const (
	opVersion      protowire.Number = 1
	opSession      protowire.Number = 20
	opSeq          protowire.Number = 21
	opAcknowledged protowire.Number = 22
	opBorn         protowire.Number = 23
	opGuard        protowire.Number = 25

	txnConditions protowire.Number = 1
	txnThen       protowire.Number = 2
	txnOtherwise  protowire.Number = 3

	replyDone    protowire.Number = 2
	replyTxnDone protowire.Number = 7
	txnDoneParts protowire.Number = 3
)

// layouts are the fields of each hot kind, behind field 1, its key: zero for none.
var layouts = [...]struct{ number, value protowire.Number }{
	hotStore:           {value: 2},
	hotErase:           {},
	hotUpdateCounter:   {number: 2},
	hotCompareAndStore: {number: 2, value: 3},
}

// hotCommand is decodeCommand for hot kinds without owners and limits. The operation's bytes are those of b.
func hotCommand(b []byte) (c command, ok bool) {
	s := scan{b}
	if s.varint(opVersion) != wireVersion {
		return command{}, false
	}
	c.session, c.seq, c.acknowledged, c.born = s.fixed64(opSession), s.varint(opSeq), s.varint(opAcknowledged), s.varint(opBorn)
	if s.next() == hotTxn {
		c.op, ok = s.hotTxn()
	} else {
		c.op, ok = s.hotOp()
	}
	if fields, guarded := s.message(opGuard); guarded {
		c.guard = &guard{key: fields.bytes(1), rev: fields.varint(2)}
		ok = ok && fields.done()
	}
	if !ok || !s.done() || !c.sensible() {
		return command{}, false
	}
	return c, true
}

// hotOp reads the next field as an operation of a hot kind that is no transaction.
func (s *scan) hotOp() (op, bool) {
	kind := s.next()
	if kind < hotStore || kind > hotCompareAndStore {
		return nil, false
	}
	fields, found := s.message(kind)
	key, number, value := fields.bytes(1), fields.varint(layouts[kind].number), fields.bytes(layouts[kind].value)
	if !found || !fields.done() {
		return nil, false
	}
	switch kind {
	case hotStore:
		return store{key: key, value: value}, true
	case hotErase:
		return erase{key: key}, true
	case hotUpdateCounter:
		return updateCounter{key: key, delta: protowire.DecodeZigZag(number)}, true
	default:
		return compareAndStore{key: key, rev: number, value: value}, true
	}
}

func (s *scan) hotTxn() (op, bool) {
	fields, found := s.message(hotTxn)
	var t txn
	t.ifs = slices.Grow(t.ifs, fields.count(txnConditions))
	for c, more := fields.message(txnConditions); more; c, more = fields.message(txnConditions) {
		key := c.bytes(1)
		onRevision := c.at(2, protowire.VarintType)
		rev := c.varint(2)
		if !onRevision || !c.done() {
			return nil, false
		}
		t.ifs = append(t.ifs, revIs{key: key, rev: rev})
	}
	var hotThen, hotOtherwise bool
	t.then, hotThen = fields.hotBranch(txnThen)
	t.otherwise, hotOtherwise = fields.hotBranch(txnOtherwise)
	return t, found && hotThen && hotOtherwise && fields.done()
}

func (s *scan) hotBranch(number protowire.Number) (branch []op, ok bool) {
	branch = slices.Grow(branch, s.count(number))
	for part, more := s.message(number); more; part, more = s.message(number) {
		o, hot := part.hotOp()
		if !hot || !part.done() {
			return nil, false
		}
		branch = append(branch, o)
	}
	return branch, true
}

// hotReply is decodeReply for what has gone well and returns no value.
func hotReply(b []byte) (r result, ok bool) {
	s := scan{b}
	version := s.varint(1)
	done, single := s.message(replyDone)
	if single {
		r.rev, r.number = done.varint(1), protowire.DecodeZigZag(done.varint(2))
		return r, version == wireVersion && r.rev != 0 && done.done() && s.done()
	}
	done, r.branched = s.message(replyTxnDone)
	r.rev, r.held = done.varint(1), done.varint(2) != 0
	r.parts = slices.Grow(r.parts, done.count(txnDoneParts))
	for part, more := done.message(txnDoneParts); more; part, more = done.message(txnDoneParts) {
		r.parts = append(r.parts, outcome{number: protowire.DecodeZigZag(part.varint(1))})
		if !part.done() {
			return result{}, false
		}
	}
	return r, version == wireVersion && r.rev != 0 && done.done() && s.done()
}
