package grain

import (
	"reflect"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
)

// Declared types would be compared with the stored ones at each start. The package decides between two Go types of one name, and is
// named in the error if it cannot.
func TestAGrainDeclaresNoTypesAndBelongsToThisPackage(t *testing.T) {
	entities := App(cluster.NewKind("Hello", actor.PropsFromFunc(func(actor.Context) {})), entity.Config{})().(host).App
	if c := entities.(interface{ Contract() shape.Contract }).Contract(); !reflect.DeepEqual(c, shape.Contract{}) {
		t.Errorf("it declares %+v", c)
	}
	want := reflect.TypeFor[host]().PkgPath()
	if got := reflect.ValueOf(entities).Elem().FieldByName("release").String(); got != want {
		t.Errorf("it belongs to %q, want %q", got, want)
	}
}
