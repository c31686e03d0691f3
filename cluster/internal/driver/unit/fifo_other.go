//go:build !linux

package unit

import "errors"

func mkfifo(string) error { return errors.ErrUnsupported }
