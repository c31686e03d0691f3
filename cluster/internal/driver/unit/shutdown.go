package unit

import (
	"os"
	"strings"
)

// orderShutdown has systemd stop the member before the family when the machine shuts down, so that the member can hand over. A transient unit
// stands between the two, which needs no drop-in and no reload. It ends with the tether.
func (u unit) orderShutdown(f family) error {
	groups, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return err
	}
	member := unitOf(string(groups))
	if member == "" {
		return nil
	}
	between := u.transient("order")
	_, _ = systemctl("stop", "--", string(between)) // that of the start before may still be ending
	args := []string{
		"--quiet", "--collect", "--unit=" + string(between), "--description=Stop of " + member + " before " + string(u),
		"--service-type=oneshot", "--remain-after-exit", "--property=IgnoreOnIsolate=yes",
		"--property=Before=" + escape(member), "--property=BindsTo=" + escape(string(u.tether())),
	}
	for _, name := range f.names() {
		args = append(args, "--property=After="+escape(name))
	}
	_, err = command("systemd-run", append(args, "--no-block", "--", "true")...)
	return err
}

// unitOf returns the service or scope in the text of /proc/PID/cgroup; empty if there is none.
func unitOf(groups string) string {
	for line := range strings.Lines(groups) {
		if !strings.HasPrefix(line, "0::") && !strings.Contains(line, ":name=systemd:") {
			continue
		}
		for name := range strings.SplitSeq(strings.TrimSpace(line), "/") {
			if name == ".." { // the process is outside of this systemd
				break
			}
			if name != "init.scope" && (strings.HasSuffix(name, ".service") || strings.HasSuffix(name, ".scope")) {
				return name
			}
		}
	}
	return ""
}
