package postgres

import (
	"bytes"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
)

func TestTheWayOntoThePrimarysHistory(t *testing.T) {
	const (
		byA = "# gendac a 1\n\n1\t0/100\tno recovery target specified\n"
		byB = "# gendac b 2\n\n1\t0/100\tno recovery target specified\n"
		on  = "# gendac c 3\n\n2\t0/200\tno recovery target specified\n"
	)
	at := func(timeline uint32, history string, end lsn) lineage {
		forks, err := parseHistory(timeline, history)
		if err != nil {
			t.Fatal(err)
		}
		return lineage{system: "7", forks: forks, end: end}
	}
	from := func(source string, l lineage) lineage {
		l.source = source
		return l
	}
	for name, c := range map[string]struct {
		standby, primary lineage
		want             way
	}{
		"behind":                       {at(1, "", 0x80), at(1, "", 0x90), byStreaming},
		"at the fork":                  {at(1, "", 0x100), at(3, byA+on, 0x300), byStreaming},
		"past the fork":                {at(1, "", 0x108), at(2, byA, 0x300), byRewinding},
		"past the second fork":         {at(2, byA, 0x208), at(3, byA+on, 0x300), byRewinding},
		"after a promotion that broke": {at(2, byA+"\n# gendac b 9\n", 0x180), at(3, byA+on, 0x300), byStreaming},
		"on a sibling":                 {at(2, byA, 0x108), at(3, byB, 0x300), byRewinding},
		"on a twin":                    {at(2, byA, 0x108), at(2, byB, 0x300), byCloning},
		"on a twin of an ancestor":     {at(2, byA, 0x108), at(3, byB+on, 0x300), byCloning},
		"further than the primary":     {at(2, byA, 0x308), at(2, byA, 0x300), ahead},
		"past the fork of its source":  {from("c", at(2, byA, 0x208)), at(3, byA+on, 0x300), ahead},
		"past the fork of another":     {from("a", at(2, byA, 0x208)), at(3, byA+on, 0x300), byRewinding},
		"on a twin by its source":      {from("b", at(2, byA, 0x108)), at(2, byB, 0x300), ahead},
		"past a forced fork":           {from("c", at(2, byA, 0x208)), at(3, byA+strings.Replace(on, "c 3", "c 3 forced", 1), 0x300), byRewinding},
		"promoted by hand":             {at(3, byA+on, 0x208), at(2, byA, 0x300), byRewinding},
		"another database":             {lineage{system: "8"}, at(1, "", 0x90), foreign},
	} {
		if got := c.standby.wayTo(c.primary); got != c.want {
			t.Errorf("%s: got way %d, want %d", name, got, c.want)
		}
	}
}

func TestTheLogEndsBehindTheHeaderOfThePageOnWhichItsCheckpointContinues(t *testing.T) {
	for start, want := range map[lsn]lsn{0x28: 0xa0, 0x1f88: 0x2000, 0x1f90: 0x2020, 0xfff90: 0x100030} {
		c := control{checkpoint: start, pageSize: 0x2000, segmentSize: 0x100000}
		if got := c.checkpointEnd(114); got != want {
			t.Errorf("a checkpoint at %x ends at %x, want %x", start, got, want)
		}
	}
}

// The cluster stores claims late and tells of them later still, while standbys come, go and fall behind.
func TestAStandbyOnRecordHasEveryAcknowledgedCommit(t *testing.T) {
	claims := 0
	rapid.Check(t, func(t *rapid.T) {
		s := synchrony{Awaited: nobody, Claimed: nobody}
		record, told := nobody, nobody
		var underWay []string
		end, acknowledged := lsn(1), lsn(0)
		flushed, connected := map[string]lsn{}, map[string]bool{"b": true}
		for _, event := range rapid.SliceOfN(rapid.IntRange(0, 1<<20), 300, 300).Draw(t, "events") {
			member := []string{"b", "c"}[event/8%2]
			switch event % 8 {
			case 0:
				end++
			case 1:
				connected[member] = event/16%4 > 0
			case 2:
				if connected[member] {
					flushed[member] = end
				}
			case 3:
				underWay = append(underWay, s.Claimed)
			case 4:
				if len(underWay) > 0 {
					record, underWay = underWay[0], underWay[1:]
				}
			case 5:
				told = record
			default:
				var replicas []replica
				for _, m := range []string{"b", "c"} {
					if connected[m] {
						replicas = append(replicas, replica{m, flushed[m], m == s.Awaited})
					}
				}
				s = s.step(told, replicas, end)
			}
			if acknowledged = max(acknowledged, flushed[s.Awaited]); s.Awaited == nobody {
				acknowledged = end
			}
			if record != nobody {
				if claims++; flushed[record] < acknowledged {
					t.Fatalf("%s is on record with %d, and %d is acknowledged", record, flushed[record], acknowledged)
				}
			}
		}
	})
	if claims == 0 {
		t.Error("no standby was ever on record")
	}
}

func FuzzAnswersAndHistoriesAreReadOrRefused(f *testing.F) {
	f.Add(append(message("D", "\x00\x02\x00\x00\x00\x01t\xff\xff\xff\xff"), message("Z", "I")...))
	f.Add(message("E", "SFATAL\x00Mno\x00\x00"))
	f.Add([]byte("# gendac a 1\n1\t0/100\treason\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		if rows, err := readAnswer(bytes.NewReader(text)); err == nil && 7*len(rows) > len(text) {
			t.Errorf("%d rows in %d bytes", len(rows), len(text))
		}
		if forks, err := parseHistory(9, string(text)); err == nil && forks[len(forks)-1].timeline != 9 {
			t.Errorf("the history ends with %v", forks)
		}
	})
}
