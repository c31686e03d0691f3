package replicated

import (
	"reflect"
	"testing"
)

func TestAnEmptyMapComesBackEmptyAndANilMapNil(t *testing.T) {
	type (
		account struct {
			Held map[string]int `json:"held,omitempty"`
		}
		bank struct {
			Own, Unused account
			Pointed     *account
			Listed      []account
			Named       map[string]account
		}
	)
	open := func() account { return account{Held: map[string]int{}} }
	b := blankBehaviour[bank, int, int](nil)
	b.state = &bank{Own: open(), Pointed: new(open()), Listed: []account{{}, open()}, Named: map[string]account{"ann": open(), "bob": {}}}
	image, err := b.encode()
	if err != nil {
		t.Fatal(err)
	}
	if back, err := decodeImage[bank](image); err != nil || !reflect.DeepEqual(back.state, b.state) {
		t.Errorf("%#v, %v", back.state, err)
	}
}
