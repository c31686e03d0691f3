//go:build !linux

package memberguard

import "time"

// A Guard does not exist here.
type Guard struct{}

// Start returns ErrUnsupported.
func Start(Config) (*Guard, error) { return nil, ErrUnsupported }

// Meet does nothing.
func (*Guard) Meet(map[string]string) {}

// SetLease does nothing.
func (*Guard) SetLease(time.Duration) {}

// Close does nothing.
func (*Guard) Close() {}

func run() int { return 1 }
