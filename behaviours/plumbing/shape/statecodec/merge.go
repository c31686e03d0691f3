package statecodec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
)

// Carry returns now with the fields that stored has and before lacks, as Kept.Record does.
func Carry(stored, before, now []byte) ([]byte, error) {
	merged, _, err := merge(stored, before, now)
	return merged, err
}

// merge carries over to now what stored has and before lacks. All three are JSON: stored is the record, before is what the program made
// of it, and now is what the program has made of that since. If nothing was carried over, the result is now. It fails for a list whose
// elements cannot be told apart: see origins.
func merge(stored, before, now []byte) (merged []byte, carried bool, err error) {
	if len(stored) == 0 || isNull(stored) || bytes.Equal(stored, before) {
		return now, false, nil
	}
	if s, n := objectOf(stored), objectOf(now); s != nil && n != nil && !isNull(before) {
		merged, carried, err = mergeObjects(s, objectOf(before), n)
	} else if s, b, n := listOf(stored), listOf(before), listOf(now); len(s) > 0 && len(s) == len(b) && n != nil {
		merged, carried, err = mergeLists(s, b, n)
	} else if bytes.Equal(before, now) { // such as a case of a oneof that the program does not know
		merged, carried = stored, true
	}
	if !carried {
		return now, false, err
	}
	return merged, true, err
}

func listOf(data []byte) (list []json.RawMessage) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) || json.Unmarshal(data, &list) != nil {
		return nil
	}
	return list
}

func mergeObjects(stored, before, now object) (merged []byte, carried bool, err error) {
	unknown := object{}
	for key, value := range stored {
		name, known := before.find(key)
		if !known {
			name, known = now.find(key)
		}
		if !known {
			unknown[key], carried = value, true
			continue
		}
		if changed, has := now[name]; has {
			var below bool
			if now[name], below, err = merge(value, before[name], changed); err != nil {
				return nil, false, fmt.Errorf(".%.40s%w", name, err)
			}
			carried = carried || below
		}
	}
	maps.Copy(now, unknown)
	merged, err = json.Marshal(now)
	return merged, carried, err
}

func mergeLists(stored, before, now []json.RawMessage) (merged []byte, carried bool, err error) {
	from, err := origins(stored, before, now)
	if err != nil {
		return nil, false, err
	}
	for j, i := range from {
		if i == none {
			continue
		}
		var below bool
		if now[j], below, err = merge(stored[i], before[i], now[j]); err != nil {
			return nil, false, fmt.Errorf("[%d]%w", i, err)
		}
		carried = carried || below
	}
	merged, err = json.Marshal(now)
	return merged, carried, err
}
