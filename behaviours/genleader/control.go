package genleader

import (
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// splitControl separates heartbeats, votes and lease renewals, which need no order with other packets, from the rest.
func splitControl(packets []*wire.Packet) (control, rest []*wire.Packet) {
	n := 0
	for _, p := range packets {
		if p.GetHello() != nil || p.GetBootstrap() != nil {
			return nil, packets // the receiver would drop what overtakes these
		}
		if isControl(p) {
			n++
		}
	}
	switch n {
	case 0:
		return nil, packets
	case len(packets):
		return packets, nil
	}
	for _, p := range packets {
		if isControl(p) {
			control = append(control, p)
		} else {
			rest = append(rest, p)
		}
	}
	return control, rest
}

func isControl(p *wire.Packet) bool {
	switch what := p.GetWhat().(type) {
	case *wire.Packet_Heartbeat, *wire.Packet_Ack, *wire.Packet_Stamp:
		return true
	case *wire.Packet_Raft:
		switch raftType(what.Raft) {
		case raftpb.MsgHeartbeat, raftpb.MsgHeartbeatResp, raftpb.MsgPreVote, raftpb.MsgPreVoteResp, raftpb.MsgVote, raftpb.MsgVoteResp:
			return true
		default:
		}
	}
	return false
}

// raftType reads the type of an encoded message without decoding its entries.
func raftType(data []byte) (found raftpb.MessageType) {
	const typeField = 1
	_ = eachField(data, func(number protowire.Number, _ protowire.Type, value uint64, _ []byte) error { // this member has encoded it
		if number == typeField {
			found = raftpb.MessageType(value)
		}
		return nil
	})
	return found
}
