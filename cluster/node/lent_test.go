package node_test

import (
	"reflect"
	"testing"

	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

func TestALentSpecificationIsNotWrittenTo(t *testing.T) {
	fresh := func() *spec.Spec {
		return &spec.Spec{Cluster: "lent", Members: map[string]spec.Member{"a": {}}, Applications: map[string]spec.Application{"x": {}}}
	}
	lent := fresh()
	_, errStart := node.Start(node.Config{Name: "stranger", Spec: lent})
	_, errRestore := node.Restore(t.Context(), node.RestoreConfig{From: t.TempDir(), Spec: lent})
	if errStart == nil || errRestore == nil || !reflect.DeepEqual(lent, fresh()) {
		t.Errorf("after %v and %v, the specification is %+v", errStart, errRestore, lent)
	}
}
