package model

import "time"

// Timeouts are what an OCF agent advertises for its actions. Zero is no advice.
type Timeouts struct {
	Start   time.Duration `json:"start,omitempty"`
	Stop    time.Duration `json:"stop,omitempty"`
	Monitor time.Duration `json:"monitor,omitempty"`
}

// Longest returns the longer of each timeout.
func (t Timeouts) Longest(other Timeouts) Timeouts {
	return Timeouts{max(t.Start, other.Start), max(t.Stop, other.Stop), max(t.Monitor, other.Monitor)}
}
