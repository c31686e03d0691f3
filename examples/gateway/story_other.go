//go:build !linux

package main

import (
	"context"
	"errors"
)

func tell(context.Context) error {
	return errors.New("this example needs the network namespaces of Linux")
}
