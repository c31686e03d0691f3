package redact

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

type object = map[string]any

// JSON returns a document without the secrets that Rule describes. Nothing is left of what is not JSON.
func JSON(text []byte) []byte {
	v, err := Decode(text)
	if err != nil {
		return nil
	}
	return encode(Learn(nil).Clean(v))
}

// Spec returns the JSON of a specification without its secrets: the values of env, the arguments of fences, the passwords and queries of
// checked URLs, and what Rule finds in configurations and commands. The result is still a valid specification.
func Spec(s *spec.Spec) []byte {
	if text := encode(hide(tree(s))); bytes.Contains(text, []byte(mask)) {
		return text
	}
	return s.JSON()
}

// Record returns a value of the cluster's dictionary without secrets. Nothing is left of a specification that cannot be read.
func Record(key string, value []byte) []byte {
	if key != store.Reserved+"specification" && !strings.HasPrefix(key, store.Reserved+"former/") {
		return value
	}
	stored, err := store.DecodeSpecification(value)
	if err != nil {
		return nil
	}
	s, err := spec.ParseJSON(Spec(stored.Spec))
	if err != nil {
		return nil
	}
	shown, err := store.NewSpecification(s)
	if err != nil {
		return nil
	}
	shown.Version = stored.Version
	return shown.Encode()
}

// Masked says whether a specification may be an edited result of Spec.
func Masked(s *spec.Spec) bool { return bytes.Contains(s.JSON(), []byte(mask)) }

// Restore undoes Spec in an edited specification: a value that is still as Spec shows it for current gets the value of current.
// A mask that has lost its place, for example by a rename, is refused. Errors quote no secret.
func Restore(edited, current *spec.Spec) (*spec.Spec, error) {
	shown, actual := hide(tree(current)), tree(current)
	restored := restore(tree(edited), shown, actual)
	hidden, literal := masks{}.add("", shown), masks{}.add("", actual)
	for m := range (masks{}).add("", restored) {
		if hidden[m] && !literal[m] {
			return nil, fmt.Errorf("%s: %q: it is not clear which of the cluster's values this stands for", m.field, m.text)
		}
	}
	s, err := spec.ParseJSON(encode(restored))
	if err != nil { // its text could quote a secret
		return nil, errors.New("it is not valid with the cluster's values in place of " + mask)
	}
	return s, nil
}

type masked struct{ field, text string }

// masks is a set of texts that contain the mask.
type masks map[masked]bool

func (m masks) add(field string, v any) masks {
	for name, v := range as[object](v) {
		m.add(name, v)
	}
	for _, v := range as[[]any](v) {
		m.add(field, v)
	}
	if text := as[string](v); strings.Contains(text, mask) {
		m[masked{field, text}] = true
	}
	return m
}

// hide changes a decoded specification in place. Names of applications, groups and members say nothing about what is below them.
func hide(s object) object {
	m := Learn(nil)
	for _, application := range as[object](s["applications"]) {
		m.hideFields(as[object](application))
	}
	for _, group := range as[[]any](s["groups"]) {
		configs, fence := as[object](as[object](group)["config"]), as[[]any](as[object](group)["fence"])
		for name, config := range configs {
			configs[name] = m.Clean(config)
		}
		for i := 1; i < len(fence); i++ { // fence agents take passwords by flags of one letter
			fence[i] = mask
		}
	}
	return s
}

// hideFields takes every list of an application for a command, so a new hook is covered without being named here.
func (m *Masker) hideFields(fields object) {
	for name, v := range fields {
		_, list := v.([]any)
		switch {
		case name == "env":
			fields[name] = m.clean(v, private)
		case name == "config" || list:
			fields[name] = m.Clean(v)
		case name == "get":
			fields[name] = hideURL(as[string](v))
		default:
			m.hideFields(as[object](v))
		}
	}
}

func hideURL(text string) string {
	u, err := url.Parse(text)
	if err != nil {
		return mask
	}
	if u.RawQuery != "" {
		u.RawQuery = mask
	}
	if u.User == nil {
		return u.String()
	}
	u.User = nil
	return strings.Replace(u.String(), "://", "://"+mask+"@", 1)
}

// restore compares three decoded values, of which shown and actual have the same shape.
func restore(edited, shown, actual any) any {
	if reflect.DeepEqual(edited, shown) {
		return actual
	}
	switch edited := edited.(type) {
	case object:
		for name, v := range edited {
			edited[name] = restore(v, as[object](shown)[name], as[object](actual)[name])
		}
	case []any:
		was, unused := as[[]any](shown), map[string][]int{}
		for i, v := range was {
			unused[identify(v)] = append(unused[identify(v)], i)
		}
		count := map[string]int{}
		for _, v := range edited {
			count[identify(v)]++
		}
		maps.DeleteFunc(unused, func(id string, at []int) bool { return len(at) != count[id] }) // equal items are told apart only by their order
		for i, v := range edited {
			if id := identify(v); len(unused[id]) > 0 {
				at := unused[id][0]
				edited[i], unused[id] = restore(v, was[at], as[[]any](actual)[at]), unused[id][1:]
			}
		}
	}
	return edited
}

// identify tells the items of a list apart: groups by their names, and arguments by their texts.
func identify(item any) string {
	if name, has := as[object](item)["name"]; has {
		item = name
	}
	return string(encode(item))
}

// as is v if that is a T, and else the zero T.
func as[T any](v any) T {
	t, _ := v.(T)
	return t
}

func tree(s *spec.Spec) object {
	v, err := Decode(s.JSON())
	if err != nil {
		panic(fmt.Sprintf("redact: a specification is not JSON: %v", err))
	}
	return as[object](v)
}

func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("redact: decoded JSON does not encode: %v", err))
	}
	return text
}
