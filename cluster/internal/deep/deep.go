// Package deep copies values that a member returns to its program, so that the program cannot change the member's state through them.
package deep

import "reflect"

// Copy returns a value that shares no map, slice or pointer with v through exported fields. Unexported fields are copied as they are.
// Pointers that are equal in v are equal in the copy.
func Copy[T any](v T) T {
	copier{}.detach(reflect.ValueOf(&v).Elem())
	return v
}

// A copier maps each pointer that it has met to the pointer's copy.
type copier map[any]reflect.Value

// detach replaces all that v refers to by copies. v must be settable.
func (c copier) detach(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				c.detach(field)
			}
		}
	case kind == reflect.Array:
		c.detachItems(v)
	case kind == reflect.Slice && !v.IsNil():
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		c.detachItems(v)
	case kind == reflect.Map && !v.IsNil():
		copied := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			copied.SetMapIndex(key, c.copyOf(value))
		}
		v.Set(copied)
	case kind == reflect.Interface && !v.IsNil():
		v.Set(c.copyOf(v.Elem()))
	case kind == reflect.Pointer && !v.IsNil():
		v.Set(c.pointerTo(v))
	}
}

func (c copier) detachItems(list reflect.Value) {
	for i := range list.Len() {
		c.detach(list.Index(i))
	}
}

func (c copier) copyOf(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	c.detach(copied)
	return copied
}

func (c copier) pointerTo(pointer reflect.Value) reflect.Value {
	copied, met := c[pointer.Interface()]
	if !met {
		copied = reflect.New(pointer.Type().Elem())
		c[pointer.Interface()] = copied
		copied.Elem().Set(pointer.Elem())
		c.detach(copied.Elem())
	}
	return copied
}
