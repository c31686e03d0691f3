package nodecmd

import "slices"

// ignoredConsulFlag returns a flag that was given for Consul although nothing uses Consul; nothing if there is none.
func (f nodeFlags) ignoredConsulFlag(isGiven func(flag string) bool) string {
	at := slices.IndexFunc(consulOnlyFlags, isGiven)
	if at < 0 || f.discovery == "consul" || f.consul.publish {
		return ""
	}
	return "--" + consulOnlyFlags[at]
}
