package spec

import (
	"fmt"
	"strings"
	"testing"
)

func TestAFileExpectsAMajorityAndAStoredVersionNeedNot(t *testing.T) {
	for expect, refused := range map[int]bool{1: true, 2: true, 3: false, 4: false} {
		text := fmt.Appendf(nil, `{"cluster": "demo", "electorate": {"expect": %d}, "members": {"a": {}, "b": {}, "c": {}, "d": {}}}`, expect)
		_, err := Parse(text)
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), "more than half of the 4 members") {
			t.Errorf("expect %d in a file: %v", expect, err)
		}
		if _, err := ParseJSON(text); err != nil {
			t.Errorf("expect %d, stored: %v", expect, err)
		}
	}
}
