package main

import (
	"bytes"
	"os"
	"testing"
)

func TestTheBundleIsUpToDate(t *testing.T) {
	want, err := bundle("../..")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile("../../" + output); !bytes.Equal(got, want) {
		t.Errorf("%s is out of date (%v): run go generate ./gdict", output, err)
	}
}
