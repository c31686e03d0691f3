package process

import "testing"

func TestOnlyACallThatNoHandlerHasSeenIsWithheld(t *testing.T) {
	for _, isSeen := range []bool{false, true} {
		first := (&Request{From: From{caller: &Return{}}}).Delegate(nil, nil)
		if isSeen {
			first.Take()
		}
		if forwarded := first.Delegate(nil, nil); forwarded.Withhold() == isSeen || forwarded.Take() != isSeen {
			t.Errorf("a handler has seen the call: %t", isSeen)
		}
	}
}
