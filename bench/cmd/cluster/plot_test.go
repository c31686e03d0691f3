package main

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
)

// TestThePlotIsXMLWithinItsFrame also for values that have no logarithm.
func TestThePlotIsXMLWithinItsFrame(t *testing.T) {
	text := svg("growth", []line{{"gendac, kill", []point{{10, 0}, {100, 70}, {1000, 13000}}}, {"one", []point{{10, 5}}}})
	circles := 0
	for d := xml.NewDecoder(strings.NewReader(text)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		if e, ok := token.(xml.StartElement); ok && e.Name.Local == "circle" {
			circles++
		}
	}
	if circles != 4 || strings.Contains(text, "NaN") || strings.Contains(text, "Inf") {
		t.Errorf("%d circles, want 4, in\n%s", circles, text)
	}
}
