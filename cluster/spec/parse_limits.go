package spec

import (
	"bytes"
	"fmt"
	"io"
	"os"
)

// These limits bound the memory that reading a specification takes. A file of 100,000 short groups is within all of them.
const (
	maxText   = 16 << 20
	maxValues = 1_000_000
	maxDepth  = 100
	// maxPaths bounds the bytes of all field paths together. Each path repeats the keys above it.
	maxPaths = 64 << 20
)

// ReadFile returns the text of a specification for Parse. Unlike os.ReadFile, it stops reading a file that Parse would refuse as too large.
func ReadFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("spec: %w", err)
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxText+1))
	if err != nil {
		return nil, fmt.Errorf("spec: %w", err)
	}
	return text, nil
}

// checkSize refuses a text before the YAML library builds its tree, which takes about 200 bytes for each value.
func checkSize(text []byte) error {
	const remedy = "write groups that are alike as copies of one"
	if len(text) > maxText {
		return &Error{Problem: fmt.Sprintf("the document has more than %d MiB: %s", maxText>>20, remedy)}
	}
	if separators(text) > maxValues {
		return &Error{Problem: fmt.Sprintf("the document has more than %d values, counted by their separators: %s", maxValues, remedy)}
	}
	return nil
}

// separators counts the marks that can begin an entry of a list or a mapping, also those inside quotes and comments.
func separators(text []byte) (n int) {
	for _, mark := range []string{",", ":", "[", "{", "?", "- ", "-\t", "-\n", "-\r"} {
		n += bytes.Count(text, []byte(mark))
	}
	return n
}

func checkDepth(depth int) error {
	if depth > maxDepth {
		return fmt.Errorf("lists and mappings are nested more than %d deep", maxDepth)
	}
	return nil
}
