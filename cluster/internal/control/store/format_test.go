package store

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/record"
)

const (
	firstOrderText = `{"group":"g","epoch":3,"active":{"member":"b1","incarnation":7,"epoch":3,"kind":"takeover","from":"a1","handover":{"db":"AQ=="}},` +
		`"previous":{"member":"a1","incarnation":1,"epoch":2,"kind":"normal"},"quiesce":true,"target":{"member":"a1","incarnation":1},` +
		`"standby":[{"member":"a1","incarnation":1}],"failures":[{"member":"c1","incarnation":2,"epoch":1,"until":"2026-01-01T00:00:00Z",` +
		`"count":2,"instance":"g/db","err":"no disk"}],"lost_at":"2026-01-02T00:00:00Z"}`
	firstReportText = `{"member":"a1","incarnation":1,"Instance":"g/db","Phase":"quiesced","Role":"active","Epoch":2,"Handover":"AQ==","Err":"e","start":"normal"}`
)

func TestRecordsOfEveryFormatAreRead(t *testing.T) {
	const lookalike = `{"unit":"group","epoch":1,"active":{"member":"a1/1","epoch":1,"kind":"normal","handover":{"format":"AQ=="}}}`
	for _, c := range []struct {
		into         any
		stored, want string
	}{
		{new(record.Order), firstOrderText, `{"unit":"g","epoch":3,"active":{"member":"b1/7","epoch":3,"kind":"takeover","from":"a1","handover":{"db":"AQ=="}},` +
			`"previous":{"member":"a1/1","epoch":2,"kind":"normal"},"quiesce":true,"target":"a1/1","standby":["a1/1"],"failures":[{"member":"c1/2",` +
			`"epoch":1,"until":"2026-01-01T00:00:00Z","count":2,"instance":"g/db","err":"no disk"}],"lost_at":"2026-01-02T00:00:00Z"}`},
		{new(record.Report), firstReportText, `{"member":"a1/1","instance":"g/db","phase":"quiesced","role":"active","epoch":2,"handover":"AQ==","err":"e","start":"normal"}`},
		{new(record.Order), `{"format":2,"unit":"g","epoch":4,"optional":1}`, `{"unit":"g","epoch":4}`},
		{new(record.Order), lookalike, lookalike},
	} {
		if err := unmarshal([]byte(c.stored), c.into); err != nil || encode(c.into) != c.want {
			t.Errorf("%s (%v)\n got %s\nwant %s", c.stored, err, encode(c.into), c.want)
		}
	}
}

func TestEveryUnreadableRecordIsReportedUntilItIsGone(t *testing.T) {
	dict, cache := open(t)
	feed := cache.Feed(Everything, func() {})
	for _, key := range []string{
		orderKey(unit("g")), reportKeys + "a1/1/g/db", memberKey(a1), wishKey(1), wishCounter, historyKey(1), membershipKey,
		specificationKey, formerKey(1), epochsKey, callKeys + "001", tokenKeys + "ann",
	} {
		for value, cause := range map[string]string{`{"format":3}`: "it has format 3", `{"`: "JSON"} {
			written(t, dict, Record{Key: key, Value: value})
			cache.CatchUp()
			if err := cache.View().Unreadable[key]; err == nil || !strings.Contains(err.Error(), cause) || feed.Take().Unreadable[key] == nil {
				t.Errorf("%s = %s: %v", key, value, err)
			}
			written(t, dict, Record{Key: key})
			cache.CatchUp()
			if fed := feed.Take().Unreadable; len(cache.View().Unreadable) > 0 || fed == nil || len(fed) > 0 {
				t.Errorf("%s is erased, and still reported", key)
			}
		}
	}
}

// FuzzMigration: an order that is read in any format is written in the current one.
func FuzzMigration(f *testing.F) {
	f.Add(firstOrderText)
	f.Add(firstReportText)
	f.Fuzz(func(t *testing.T, text string) {
		var o record.Order
		if unmarshal([]byte(text), &o) != nil {
			return
		}
		if format, err := formatOf([]byte(encode(o))); format != currentFormat {
			t.Errorf("format %d: %v", format, err)
		}
	})
}
