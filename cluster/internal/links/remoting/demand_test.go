package remoting

import (
	"slices"
	"testing"
)

func TestAHelloThatOvertakesTheEndOfAnIdleLinkIsAnsweredOnANewConnection(t *testing.T) {
	const addr = "b:1"
	l := linkState{Phase: Up, Self: 1, Session: 10, Incarnation: 2, Theirs: 20, Addr: addr, In: 1, closing: true}
	l, fx := step(l, Hello{Incarnation: 2, Session: 21, Addr: addr, In: 2})
	want := []effect{Bar{}, Forget{addr}, TellDown{2, loseIdle}, SendHello{Addr: addr, Session: 11, SeenIncarnation: 2, SeenSession: 21}}
	if !slices.Equal(fx, want) {
		t.Fatalf("at the first hello: %v", fx)
	}
	l.closing = false
	_, fx = step(l, Hello{Incarnation: 2, Session: 21, SeenIncarnation: 1, SeenSession: 11, Up: true, Addr: addr, In: 2})
	if !slices.Equal(fx, []effect{Admit{addr, 2}, TellUp{2}}) {
		t.Errorf("at the second hello: %v", fx)
	}
}
