package osproc

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/internal/vip"
)

// canHold says why the guard could not take the address. With prepared, another application may bring the interface up.
func (c Config) canHold(prepared bool) error {
	if c.guardsItself() && !mayConfigureNetwork() {
		return errors.New("this member lacks the capability CAP_NET_ADMIN")
	}
	if prepared || len(c.OnStart) > 0 {
		return nil
	}
	_, err := vip.Find(c.VIP.Address, c.VIP.Interface, 24*time.Hour) // an address that a guard holds under any lease is no obstacle
	return err
}

// guardsItself says whether the guards are processes of this program, and so have its rights.
func (c Config) guardsItself() bool {
	self, _ := os.Executable() // if that is unknown, so are the rights
	return len(c.Guard) == 0 || c.Guard[0] == self
}

func mayConfigureNetwork() bool {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return err != nil || sets[0].Effective&(1<<unix.CAP_NET_ADMIN) != 0
}
