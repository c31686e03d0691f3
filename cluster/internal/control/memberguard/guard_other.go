//go:build !linux

package memberguard

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/links/keyring"
)

// A Guard does not exist here.
type Guard struct{}

// Start returns ErrUnsupported.
func Start(Config) (*Guard, error) { return nil, ErrUnsupported }

// Meet does nothing.
func (*Guard) Meet(map[string]string) {}

// SetLease does nothing.
func (*Guard) SetLease(time.Duration) {}

// SetSecret does nothing.
func (*Guard) SetSecret(keyring.Secret) {}

// Close does nothing.
func (*Guard) Close() {}

func run() int { return 1 }
