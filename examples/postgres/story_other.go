//go:build !linux

package main

import (
	"context"
	"errors"
	"io"
)

func tell(context.Context, io.Writer) error { return errors.New("this example needs Linux") }
