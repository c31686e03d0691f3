package elections

import (
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

var now = room.Moment{Now: time.Unix(1000, 0), Timing: room.Timing{Heartbeat: 100 * time.Millisecond, Election: 500 * time.Millisecond, Lease: time.Second}}

func as(state raft.StateType) raft.BasicStatus {
	return raft.BasicStatus{SoftState: raft.SoftState{RaftState: state}}
}

func TestOfTwoThatAskOneWithdrawsAndOnlyOnce(t *testing.T) {
	granted := &raftpb.Message{Type: raftpb.MsgPreVoteResp.Enum()}
	for rival, goesOn := range map[Rival]bool{{Behind: 1}: true, {LosesTie: true}: true, {}: false, {Behind: -1, LosesTie: true}: false} {
		rival.PreVote = &raftpb.Message{From: new(uint64(2)), Term: new(uint64(1))}
		v := New(false, Dice{})
		for try, want := range []bool{goesOn, true} {
			v.Campaign(now, as(raft.StateFollower), true)
			if v.Contest(now, as(raft.StatePreCandidate), rival); v.Admits(now, granted) != want {
				t.Errorf("try %d against %+v: want to go on: %v", try, rival, want)
			}
		}
	}
}

func TestAWitnessCampaignsAfterAllOthers(t *testing.T) {
	for seed := range uint64(100) {
		voter, witness := New(false, Dice{Seed: seed}), New(true, Dice{Seed: seed + 100})
		voter.Restart(now)
		witness.Restart(now)
		between := now.Now.Add(now.Election*5/4 - 1)
		if voter.CampaignIsDue(now.Now.Add(now.Election-1)) || !voter.CampaignIsDue(between) || witness.CampaignIsDue(between) {
			t.Errorf("seed %d", seed)
		}
	}
}

func TestACandidateWaitsForVotesUntilItCannotWin(t *testing.T) {
	v := New(false, Dice{})
	v.LeaderGone(now.Now, 0)
	for i, by := range []uint64{2, 2, 3} {
		v.Denied(now.Now, 1, by, Field{Voters: 5, Reachable: []uint64{1, 2, 3, 4}})
		if again := v.Campaign(now, as(raft.StateCandidate), true); again != (by == 3) {
			t.Errorf("after denial %d it stands again: %v", i, again)
		}
	}
}

func TestALeaderThatNoMajorityAnswersIsGivenUpLikeASilentOne(t *testing.T) {
	for unanswered, trusted := range map[time.Duration]bool{0: true, now.Election - 1: true, now.Election: false} {
		leader, v, b := Watch{}, New(false, Dice{}), &wire.Heartbeat{Term: 1}
		v.Restart(now)
		leader.Paced(now.Timing, true, unanswered, 0)
		leader.Tell(b)
		v.Watch.Heard(1, b, now.Now)
		if v.LeaderSpoke(now, 1) != trusted || v.Deadline().Sub(now.Now) != now.Election-unanswered {
			t.Errorf("unanswered for %v: given up in %v", unanswered, v.Deadline().Sub(now.Now))
		}
	}
}

func TestBusyVotersDoNotShortenALongElectionTime(t *testing.T) {
	long := room.Timing{Heartbeat: 100 * time.Millisecond, Election: 5 * time.Second, Lease: 10 * time.Second}
	for trip := time.Duration(0); trip < long.Election; trip += long.Heartbeat {
		if got := leaderTimeout(long, trip); got != long.Election {
			t.Errorf("with a round trip of %v, followers wait for %v", trip, got)
		}
	}
}
