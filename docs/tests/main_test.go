// Package tests compares the manual with the code.
package tests

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the tests in docs, so that they name a page as its index does.
func TestMain(m *testing.M) {
	if err := os.Chdir(".."); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
