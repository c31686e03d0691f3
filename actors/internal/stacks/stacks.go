// Package stacks finds where an actor blocks.
package stacks

import (
	"path"
	"regexp"
	"strings"
)

// plumbing matches the functions in which the user's code waits.
var plumbing = regexp.MustCompile(`^(runtime|internal|sync|time|syscall|os|net|io|bufio|context|crypto|database|github\.com/asynkron)[./]` +
	`|^github\.com/gendac/gendac/(actors|behaviours|gdict)[a-z/]*\.`)

// Where returns the innermost function of a stack that is not plumbing, with its file and line. It is empty if there is none.
func Where(stack string) string {
	lines := strings.Split(stack, "\n")
	for i := 1; i+1 < len(lines); i += 2 {
		arguments := strings.LastIndex(lines[i], "(")
		if arguments < 0 || strings.HasPrefix(lines[i], "created by ") {
			break
		}
		if function := lines[i][:arguments]; !plumbing.MatchString(function) {
			place, _, _ := strings.Cut(lines[i+1], " +")
			return path.Base(function) + " at " + path.Base(place)
		}
	}
	return ""
}
