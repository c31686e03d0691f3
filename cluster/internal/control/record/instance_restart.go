package record

import "strings"

// RestartsInPlace reports whether an instance is starting again after a crash. In the stored reports of every release, the first word
// of Err is the tag that says so. The text after the tag is for people.
func (r Report) RestartsInPlace() bool {
	tag, _, _ := strings.Cut(r.Err, ": ")
	return r.Phase == Starting && (tag == "crashed" || tag == "exited")
}
