package history

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

// An Act is one use of a resource by a process. All processes append their acts to one file, so the kernel orders them, and no clock does.
type Act struct {
	Resource string
	Holder
	Part string // which process of the tree
}

// A Holder is one start of an application: a process and its descendants.
type Holder struct {
	Member string
	Epoch  uint64
	Root   int // pid
}

// Line is the act as Acts reads it.
func (a Act) Line() string { return fmt.Sprintln(a.Resource, a.Member, a.Epoch, a.Root, a.Part) }

// Acts judges a growing file of acts: once a holder has used a resource no earlier one may, and epochs rise from member to member.
type Acts struct {
	Count    map[string]int // of acts, by resource
	Starts   int
	Problems []string

	from    *bufio.Reader
	partial string
	lines   int
	holders map[string]Holder
	former  map[Act]bool // without Part; true once it has been reported
}

// NewActs has read nothing yet.
func NewActs(from io.Reader) *Acts {
	return &Acts{Count: map[string]int{}, from: bufio.NewReader(from), holders: map[string]Holder{}, former: map[Act]bool{}}
}

// CatchUp judges the lines that have been completed since the last call.
func (j *Acts) CatchUp() {
	for {
		text, err := j.from.ReadString('\n')
		if j.partial += text; err != nil {
			if err != io.EOF {
				j.problem("%v", err)
			}
			return
		}
		j.lines++
		var a Act
		if _, err := fmt.Sscanln(j.partial, &a.Resource, &a.Member, &a.Epoch, &a.Root, &a.Part); err != nil {
			j.problem("%q is no act", strings.TrimSpace(j.partial))
		} else {
			j.take(a)
		}
		j.partial = ""
	}
}

func (j *Acts) take(a Act) {
	j.Count[a.Resource]++
	holder, tree := j.holders[a.Resource], Act{Resource: a.Resource, Holder: a.Holder}
	reported, replaced := j.former[tree]
	switch {
	case a.Holder == holder || reported:
	case replaced:
		j.former[tree] = true
		j.problem("%s has two holders: the %s of %v acts after %v", a.Resource, a.Part, a.Holder, holder)
	default:
		if a.Epoch < holder.Epoch || a.Epoch == holder.Epoch && a.Member != holder.Member {
			j.problem("the epoch of %s does not rise from %v to %v", a.Resource, holder, a.Holder)
		}
		j.former[Act{Resource: a.Resource, Holder: holder}], j.holders[a.Resource] = false, a.Holder
		j.Starts++
	}
}

func (j *Acts) problem(format string, args ...any) {
	j.Problems = append(j.Problems, fmt.Sprintf("act %d: ", j.lines)+fmt.Sprintf(format, args...))
}
