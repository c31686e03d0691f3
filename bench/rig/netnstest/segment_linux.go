package netnstest

import (
	"errors"
	"fmt"
)

// SegmentDevice is the interface that every member has in the segment.
const SegmentDevice = "lan"

// Segment connects all members and the judge to one Ethernet besides, as machines at one switch are. Cuts do not concern it. The first
// member is 10.77.0.1/24 and fd77::1/64 there, and the judge is 10.77.0.254 and fd77::fe.
func (n *Network) Segment() error {
	hub := n.prefix + "router"
	err := errors.Join(
		ip("-n", hub, "link", "add", SegmentDevice, "type", "bridge"),
		ip("-n", hub, "link", "set", SegmentDevice, "up"),
		n.plug("judge", 254),
	)
	for _, name := range n.members {
		err = errors.Join(err, n.plug(n.places[name].name, n.number(name)))
	}
	return err
}

func (n *Network) plug(place string, number int) error {
	here, hub, port := n.prefix+place, n.prefix+"router", SegmentDevice+"-"+place
	return errors.Join(
		ip("-n", hub, "link", "add", port, "type", "veth", "peer", "name", SegmentDevice, "netns", here),
		ip("-n", hub, "link", "set", port, "master", SegmentDevice, "up"),
		ip("-n", here, "addr", "add", fmt.Sprintf("10.77.0.%d/24", number), "dev", SegmentDevice),
		ip("-n", here, "addr", "add", fmt.Sprintf("fd77::%x/64", number), "dev", SegmentDevice, "nodad"),
		ip("-n", here, "link", "set", SegmentDevice, "up"),
	)
}

// AtJudge calls f on a thread that is where the judge is: sockets that f opens are there. It returns when f has returned.
func (n *Network) AtJudge(f func() error) error { return n.within("judge", f) }
