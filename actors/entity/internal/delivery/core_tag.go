package delivery

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// A Tag names a durable message in the calls that its handler makes. It is the same in every attempt and in every store, and is a stored
// format: hashes of the receiver's group, of its key, and of the id of the delivery.
type Tag string

const (
	tagPart = 16 // hexadecimal digits of each hash
	tagSize = 3 * tagPart

	copyPrefix = "+copy/"
)

func hashText(text string, digits int) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:digits/2])
}

// TagOf returns the tag of a delivery to a key.
func TagOf(group, key, id string) Tag {
	return Tag(hashText(group, tagPart) + hashText(key, tagPart) + hashText(id, tagPart))
}

// Group returns the part that the tags of one group share.
func (t Tag) Group() string { return string(t[:min(len(t), tagPart)]) }

// Receiver returns the part that the tags of one key share.
func (t Tag) Receiver() string { return string(t[:min(len(t), 2*tagPart)]) }

// CopyID returns the id under which the reply to a request is kept for as long as the tagged message is stored.
func (t Tag) CopyID(requestID string) string {
	return copyPrefix + string(t) + hashText(requestID, 2*tagPart)
}

// TagOfCopy returns the tag in a result of CopyID. It is empty for any other id.
func TagOfCopy(id string) Tag {
	rest, isCopy := strings.CutPrefix(id, copyPrefix)
	if !isCopy || len(rest) < tagSize {
		return ""
	}
	return Tag(rest[:tagSize])
}
