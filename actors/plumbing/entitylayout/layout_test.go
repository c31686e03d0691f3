package entitylayout

import (
	"fmt"
	"testing"
)

func TestWhichKeysAreData(t *testing.T) {
	for key, want := range map[string]string{
		"": "true ", "ent": "true ", "entity/g": "true ", "entity/g/st": "true ", "entity/g/sto": "false ", "other": "false ",
		"entity//move": "false ", "entity/g/claim/1": "false ", "entity/g/state/a/b": "true entity/g/state/", "entity/g/due/1": "true entity/g/due/",
		"entity/g/inbox/1": "true entity/g/inbox/", "entity/g/machine/1": "true entity/g/machine/", "entity/g/request/1": "true entity/g/request/",
	} {
		if got := fmt.Sprint(Keys{}.MayHaveData(key), " ", Keys{}.FolderOf(key)); got != want {
			t.Errorf("%q: %q, want %q", key, got, want)
		}
	}
}
