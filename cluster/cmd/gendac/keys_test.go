package main

import (
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

func TestAKeyIsTakenAsItIsPrinted(t *testing.T) {
	for _, key := range []string{"ann", "", "a b", "a\tb\n", "\xff", `"q"`, "`q`", "'q'"} {
		for _, text := range []string{key, shown(key), admin.KeyText(key)} {
			if got := keyOfArgument(text); got != key {
				t.Errorf("%s is taken as %q, wanted %q", text, got, key)
			}
		}
	}
}
