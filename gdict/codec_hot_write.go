package gdict

import "google.golang.org/protobuf/encoding/protowire"

// A hotOp is an operation of a hot kind that is no transaction, as the fields that layouts names.
type hotOp struct {
	kind       protowire.Number
	key, value []byte
	number     uint64
}

func hotOf(o op) (h hotOp, hot bool) {
	switch o := o.(type) {
	case store:
		return hotOp{kind: hotStore, key: o.key, value: o.value}, o.owner == nil
	case erase:
		return hotOp{kind: hotErase, key: o.key}, true
	case updateCounter:
		return hotOp{kind: hotUpdateCounter, key: o.key, number: protowire.EncodeZigZag(o.delta)}, true
	case compareAndStore:
		return hotOp{kind: hotCompareAndStore, key: o.key, value: o.value, number: o.rev}, o.owner == nil
	}
	return hotOp{}, false
}

// size is that of the operation's own message.
func (h hotOp) size() int {
	return sizeBytes(1, h.key) + sizeVarint(layouts[h.kind].number, h.number) + sizeBytes(layouts[h.kind].value, h.value)
}

// appendTo appends the operation as a field of Op.
func (h hotOp) appendTo(b []byte) []byte {
	b = appendBytesField(appendHead(b, h.kind, h.size()), 1, h.key)
	b = appendVarint(b, layouts[h.kind].number, h.number)
	return appendBytesField(b, layouts[h.kind].value, h.value)
}

// requestHeadBytes is the most that the version and a requestID take.
const requestHeadBytes = 2 + 10 + 3*12

// encodeHotRequest is encodeRequest for hot kinds. It leaves room for spare bytes.
func encodeHotRequest(o op, id requestID, spare int) ([]byte, bool) {
	if t, many := o.(txn); many {
		size, hot := hotTxnSize(t)
		if !hot {
			return nil, false
		}
		b := requestHead(id, sizeMessage(hotTxn, size)+spare)
		return appendHotTxn(appendHead(b, hotTxn, size), t), true
	}
	h, hot := hotOf(o)
	if !hot {
		return nil, false
	}
	return h.appendTo(requestHead(id, sizeMessage(h.kind, h.size())+spare)), true
}

func requestHead(id requestID, room int) []byte {
	b := appendVarint(make([]byte, 0, requestHeadBytes+room), opVersion, wireVersion)
	if id.session != 0 {
		b = protowire.AppendFixed64(protowire.AppendTag(b, opSession, protowire.Fixed64Type), id.session)
	}
	b = appendVarint(b, opSeq, id.seq)
	b = appendVarint(b, opAcknowledged, id.acknowledged)
	return appendVarint(b, opBorn, id.born)
}

// size is that of the condition's message. The revision is part of a oneof, so it is written even if it is zero.
func (c revIs) size() int { return sizeBytes(1, c.key) + 1 + protowire.SizeVarint(c.rev) }

func hotTxnSize(t txn) (size int, hot bool) {
	for _, c := range t.ifs {
		onRevision, hot := c.(revIs)
		if !hot {
			return 0, false
		}
		size += sizeMessage(txnConditions, onRevision.size())
	}
	for _, branch := range [...][]op{t.then, t.otherwise} {
		for _, part := range branch {
			h, hot := hotOf(part)
			if !hot {
				return 0, false
			}
			size += sizeMessage(txnThen, sizeMessage(h.kind, h.size()))
		}
	}
	return size, true
}

// appendHotTxn appends the fields of a transaction that hotTxnSize has accepted.
func appendHotTxn(b []byte, t txn) []byte {
	for _, c := range t.ifs {
		onRevision := c.(revIs)
		b = appendBytesField(appendHead(b, txnConditions, onRevision.size()), 1, onRevision.key)
		b = protowire.AppendVarint(protowire.AppendTag(b, 2, protowire.VarintType), onRevision.rev)
	}
	return appendHotBranch(appendHotBranch(b, txnThen, t.then), txnOtherwise, t.otherwise)
}

func appendHotBranch(b []byte, number protowire.Number, branch []op) []byte {
	for _, part := range branch {
		h, _ := hotOf(part)
		b = h.appendTo(appendHead(b, number, sizeMessage(h.kind, h.size())))
	}
	return b
}

// size is that of the guard as a field of Op; zero for nil.
func (g *guard) size() int {
	if g == nil {
		return 0
	}
	return sizeMessage(opGuard, g.fieldsSize())
}

func (g *guard) fieldsSize() int { return sizeBytes(1, g.key) + sizeVarint(2, g.rev) }

// appendTo appends the guard as a field of Op, unless it is nil.
func (g *guard) appendTo(b []byte) []byte {
	if g == nil {
		return b
	}
	return appendVarint(appendBytesField(appendHead(b, opGuard, g.fieldsSize()), 1, g.key), 2, g.rev)
}

// encodeHotReply is encodeReply for what has gone well and returns no value.
func encodeHotReply(r result) (b []byte, ok bool) {
	if r.err != nil || r.unlogged || len(r.value) > 0 {
		return nil, false
	}
	kind, second := replyDone, protowire.EncodeZigZag(r.number)
	if r.branched {
		kind, second = replyTxnDone, protowire.EncodeBool(r.held)
	}
	size := sizeVarint(1, r.rev) + sizeVarint(2, second)
	for _, part := range r.parts {
		size += sizeMessage(txnDoneParts, sizeVarint(1, protowire.EncodeZigZag(part.number)))
	}
	b = make([]byte, 0, sizeVarint(1, wireVersion)+sizeMessage(kind, size))
	b = appendHead(appendVarint(b, 1, wireVersion), kind, size)
	b = appendVarint(appendVarint(b, 1, r.rev), 2, second)
	for _, part := range r.parts {
		number := protowire.EncodeZigZag(part.number)
		b = appendVarint(appendHead(b, txnDoneParts, sizeVarint(1, number)), 1, number)
	}
	return b, true
}
