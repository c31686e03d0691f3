package spec

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode"
)

// blameSpace adds the likely cause to an error of a text with a tab or a no-break space where YAML wants a space. The parser itself
// complains of what follows from that, often a line later.
func blameSpace(text []byte, err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok || e.Line == 0 {
		return err
	}
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if number < e.Line-1 || number > e.Line+1 {
			continue
		}
		if what := falseSpace(string(line), strings.HasPrefix(e.Problem, notYAML)); what != "" {
			e.Problem += fmt.Sprintf("; line %d has %s: use plain spaces", number, what)
			break
		}
	}
	return err
}

// falseSpace names the first character of a line that looks like a space and is none to YAML. Tabs are legal in flow style, so they count
// only in a syntax error.
func falseSpace(line string, syntax bool) string {
	indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	if syntax && strings.Contains(indent, "\t") {
		return "a tab in its indentation"
	}
	code, _, _ := strings.Cut(line, "#")
	for _, r := range code {
		switch {
		case r == '\u00a0' || r == '\u202f':
			return fmt.Sprintf("a no-break space (%U)", r)
		case r > unicode.MaxASCII && unicode.IsSpace(r):
			return fmt.Sprintf("an unusual space (%U)", r)
		}
	}
	return ""
}
