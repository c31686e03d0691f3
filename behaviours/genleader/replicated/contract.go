package replicated

import (
	"fmt"
	"reflect"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
)

// CheckTypes compares the types of state and request with a record of former releases, which may be empty, and returns the record with
// this release. A member does that at its start. A test can do it with a record that it keeps in a file.
func (k *Kind[S, Req, Reply]) CheckTypes(record []byte) (next []byte, err error) {
	return enterTypes[S, Req](record, k.Accept)
}

// CheckTypes is Kind.CheckTypes for a group that is not among the member's Leaders.
func (b *behaviour[S, Req, Reply]) CheckTypes(record []byte) (next []byte, err error) {
	next, err = enterTypes[S, Req](record, b.consents)
	if err != nil {
		err = fmt.Errorf("%w (Accept is a field of the result of replicated.Of)", err)
	}
	return next, err
}

func enterTypes[S, Req any](record []byte, accept []string) (next []byte, err error) {
	types := map[string]shape.Shape{"state": shape.Of(reflect.TypeFor[S]()), "request": shape.Of(reflect.TypeFor[Req]())}
	contract := shape.Contract{Types: types, Accept: accept}
	if err := contract.Check(record); err != nil {
		return nil, err
	}
	return contract.Enter(record)
}
