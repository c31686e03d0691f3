package deep

import (
	"reflect"
	"testing"
)

type tree struct {
	Name        string
	Left, Right *tree
	List, None  []string
	Any         map[string]any
	Pair        [2][]int
	hidden      int
}

func sample() *tree {
	leaf := &tree{Name: "leaf"}
	return &tree{Left: leaf, Right: leaf, List: []string{"a"}, Any: map[string]any{"k": []any{1}, "nil": nil}, Pair: [2][]int{{1}}, hidden: 7}
}

func TestACopyIsEqualAndSharesNothing(t *testing.T) {
	original := sample()
	copied := Copy(original)
	if !reflect.DeepEqual(copied, original) || copied.Left != copied.Right {
		t.Fatalf("got %+v", copied)
	}
	copied.Name, copied.Left.Name, copied.List[0], copied.Pair[0][0] = "x", "x", "x", 2
	copied.Any["k"].([]any)[0], copied.Any["new"] = 2, 2
	if !reflect.DeepEqual(original, sample()) {
		t.Errorf("the original has become %+v", original)
	}
}
