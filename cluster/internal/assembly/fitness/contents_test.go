package fitness

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestTheWarningSaysWhatFillsTheDictionary(t *testing.T) {
	dict, contents := gdicttest.Start(t, gdict.MaxTotal(8<<20)).Dict(), &Contents{}
	for _, step := range []struct{ keys, want string }{
		{"a entity/g/request/1 entity/g/request/2 entity/g/request/3 entity/g/request/4 entity/g/state/1 p/1 p/2/3 p/4 z", ""},
		{"entity/g/store", `2400 KiB in 4 remembered replies under "entity/g/request/", 1800 KiB in 3 keys under "p/", 1200 KiB in 2 keys without a slash`},
		{"p/5 p/6", `most of it is 3000 KiB in 5 keys under "p/"`},
	} {
		for key := range strings.FieldsSeq(step.keys) {
			if _, err := dict.Store(t.Context(), key, make([]byte, 600<<10)); err != nil {
				t.Fatal(err)
			}
		}
		var text string
		used, limit := dict.View().Bytes()
		for _, alarm := range DictionaryAlarms(used, limit, contents.Describe(dict.View(), time.Unix(1, 0))) {
			text += alarm.Text
		}
		if !strings.Contains(text, step.want) || (text == "") != (step.want == "") {
			t.Errorf("after %s the alarm is %q, want %q", step.keys, text, step.want)
		}
	}
}
