package entity

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/wire"
)

// A listCursor says where a listing of messages goes on. A listing of failed messages first asks each unit for the failures that are only in
// its memory, and then reads those recorded in the dictionary. In that order it misses no failure that is recorded meanwhile.
type listCursor struct {
	unit  int            // the copy that is asked next, from 1 on; 0: any unit can answer
	after *wire.Position // nil: from the start
}

// A position begins with a letter, because that of the empty key may have no bytes.
var cursorPattern = regexp.MustCompile(`^(?:u(\d{1,9}))?(m(.*))?$`)

// String is never empty.
func (c listCursor) String() (text string) {
	if c.unit > 0 || c.after == nil {
		text = "u" + strconv.Itoa(c.unit)
	}
	if c.after != nil {
		data, _ := proto.Marshal(c.after) // the position has no text that could be invalid
		text += "m" + base64.RawURLEncoding.EncodeToString(data)
	}
	return text
}

func parseCursor(text string) (c listCursor, err error) {
	bad := fmt.Errorf("%w: cursor %.40q: want that of the previous page", ErrBadQuery, text)
	parts := cursorPattern.FindStringSubmatch(text)
	if parts == nil {
		return c, bad
	}
	c.unit, _ = strconv.Atoi(parts[1]) // 0 without digits
	if parts[2] == "" {
		return c, nil
	}
	c.after = &wire.Position{}
	data, err := base64.RawURLEncoding.DecodeString(parts[3])
	if err != nil || proto.Unmarshal(data, c.after) != nil || len(c.after.GetKey()) > maxKey {
		return listCursor{}, bad
	}
	return c, nil
}
