package fence_test

import (
	"testing"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/bench/rig/fencetest"
)

func TestMemory(t *testing.T) {
	fencetest.Test(t, func(testing.TB) fence.Epochs { return &fence.Memory{} })
}

func TestDir(t *testing.T) {
	fencetest.Test(t, func(t testing.TB) fence.Epochs { return fence.Dir(t.TempDir()) })
}
