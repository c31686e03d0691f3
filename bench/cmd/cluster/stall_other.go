//go:build !linux

package main

import (
	"errors"
	"sync"
)

func gateSyncs(*sync.Mutex) error { return errors.New("-stall needs Linux") }
