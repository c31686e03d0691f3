package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestLongTestsAreReadFromTheSource(t *testing.T) {
	r := &runner{root: t.TempDir()}
	if _, _, err := r.longTests(); err == nil {
		t.Error("a repository without any passes")
	}
	err := os.CopyFS(r.root, fstest.MapFS{
		"a/a_test.go": {Data: []byte("package a; func TestOne() { long.Test(t) }; func TestQuick() {}; func TestTwo() { t.Parallel(); long.Test(t) }")},
		"b/b_test.go": {Data: []byte("package b; func TestOther() { other.Test(t) }")},
	})
	if err != nil {
		t.Fatal(err)
	}
	if pattern, packages, err := r.longTests(); err != nil || pattern != "^(TestOne|TestTwo)$" || !slices.Equal(packages, []string{"./a"}) {
		t.Errorf("%s in %v, %v", pattern, packages, err)
	}
}
