package gendactest_test

import (
	"reflect"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/spec"
)

func TestRunDoesNotWriteToALentSpecification(t *testing.T) {
	fresh := func() *spec.Spec {
		return &spec.Spec{
			Cluster: "lent", Members: map[string]spec.Member{"a": {}}, Applications: map[string]spec.Application{"x": {}},
			Groups: []spec.Group{{Name: "x", Run: []string{"x"}}},
		}
	}
	lent := fresh()
	gendactest.Run(t, lent, app.Registry{"x": app.Props("x", actor.PropsFromFunc(func(actor.Context) {}))}, gendactest.Replay("seed 1"))
	if !reflect.DeepEqual(lent, fresh()) {
		t.Errorf("the specification is %+v", lent)
	}
}
