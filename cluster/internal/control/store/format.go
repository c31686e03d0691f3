package store

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// Record formats. A record names its format in the field "format". Formats 1 and 2 were released without that field and are
// recognized by their shape. Adding an optional field needs no new format; changing the meaning of a field does.
const (
	firstFormat   = 1 // release 6af77ee
	currentFormat = 2 // since release 0969cec
)

// unmarshal decodes a record of any known format into its current type. A newer format is an error even if it would decode.
func unmarshal(value []byte, record any) error {
	format, err := formatOf(value)
	switch {
	case err != nil:
		return err
	case format == currentFormat:
		return json.Unmarshal(value, record)
	case format == firstFormat:
		return migrateFirst(value, record)
	default:
		return fmt.Errorf("it has format %d, and this program reads formats %d to %d", format, firstFormat, currentFormat)
	}
}

func formatOf(value []byte) (int, error) {
	has := func(field string) bool { return bytes.Contains(value, []byte(field)) }
	if !has(`"format"`) && !has(`"group"`) && !has(`"Instance"`) { // avoids decoding the usual record twice
		return currentFormat, nil
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(value, &fields); err != nil {
		return 0, err
	}
	format := currentFormat
	switch {
	case fields["format"] != nil:
		if err := json.Unmarshal(fields["format"], &format); err != nil {
			return 0, fmt.Errorf("format: %w", err)
		}
	case fields["group"] != nil && fields["epoch"] != nil && fields["unit"] == nil, fields["Instance"] != nil:
		format = firstFormat
	}
	return format, nil
}
