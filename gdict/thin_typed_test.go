package gdict_test

import (
	"context"
	"iter"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/typed"
)

func firstIn[E any](all iter.Seq2[E, error]) (bool, error) {
	for _, err := range all {
		return err == nil, err
	}
	return false, nil
}

func succeeded[E any](_ E, err error) (bool, error) { return err == nil, err }

func third[E any](_ E, found bool, err error) (bool, error) { return found, err }

func typedB(d *gdict.Dict) *typed.Dict[string, []byte] { return typed.Of[string, []byte](d, "b") }

// The tests of reads on a thin member also play these.
func init() {
	for name, read := range map[string]func(*gdict.Dict) (bool, error){
		"typed Find":      func(d *gdict.Dict) (bool, error) { return third(typedB(d).Find("1")) },
		"typed Fetch":     func(d *gdict.Dict) (bool, error) { return succeeded(typedB(d).Fetch("1")) },
		"typed IsKey":     func(d *gdict.Dict) (bool, error) { return typedB(d).View().IsKey("1") },
		"typed OwnerOf":   func(d *gdict.Dict) (bool, error) { return third(typedB(d).OwnerOf("1")) },
		"typed All":       func(d *gdict.Dict) (bool, error) { return firstIn(typedB(d).All()) },
		"typed Scan":      func(d *gdict.Dict) (bool, error) { return firstIn(typedB(d).Scan(typed.Range[string]{})) },
		"typed FetchKeys": func(d *gdict.Dict) (bool, error) { return firstIn(typedB(d).View().FetchKeys()) },
		"typed ScanContext": func(d *gdict.Dict) (bool, error) {
			return firstIn(typedB(d).View().ScanContext(context.Background(), typed.Range[string]{}))
		},
		"typed Filter": func(d *gdict.Dict) (bool, error) {
			return firstIn(typedB(d).View().Filter(func(typed.Entry[string, []byte]) bool { return true }))
		},
		"typed ToList": func(d *gdict.Dict) (bool, error) {
			all, err := typedB(d).ToList()
			return len(all) == 1, err
		},
	} {
		gdict.AddThinRead(name, read)
	}
}
