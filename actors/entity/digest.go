package entity

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// The digest of a request has parts. Two requests are the same if one part is.
//
//  1. The bytes as they came.
//  2. The message encoded anew, because the bytes of a map may come in any order.
//  3. For a Go type, its fields that are not empty, by name, because the next release of a program may add or reorder fields. A stored
//     digest may lack this part: see mayBeSameRequest.
const digestPart = 8

func digestOf(name string, body []byte, msg any) []byte {
	if isJSON(name) { // the same request as from Go, however it was spelled
		name, body, _ = pack(nil, msg) // Exposure.decode has tried that
	}
	part := func(body []byte) []byte {
		sum := sha256.Sum256(slices.Concat([]byte(name), []byte{0}, body))
		return sum[:digestPart:digestPart]
	}
	sent := part(body)
	anew := sent
	if _, again, err := pack(nil, msg); err == nil && !bytes.Equal(again, body) {
		anew = part(again)
	}
	if !wire.IsGo(name) {
		return slices.Concat(sent, anew)
	}
	return slices.Concat(sent, anew, part(statecodec.Essence(msg)))
}

// sameRequest is true if a digest is missing: a reply without a time has none, and neither has a redacted one.
func sameRequest(a, b []byte) bool {
	for at := 0; at+digestPart <= min(len(a), len(b)); at += digestPart {
		if bytes.Equal(a[at:at+digestPart], b[at:at+digestPart]) {
			return true
		}
	}
	return len(a) == 0 || len(b) == 0
}

// mayBeSameRequest reports whether two digests differ, and the stored one lacks the part that would decide.
func mayBeSameRequest(stored, digest []byte) bool {
	return !sameRequest(stored, digest) && len(stored) < len(digest)
}
