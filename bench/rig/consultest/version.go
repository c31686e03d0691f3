package consultest

import (
	"context"
	"fmt"
	"os/exec"
)

// settingsFor returns the settings that the binary's release needs, and that other releases refuse.
func settingsFor(binary string) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, binary, "version").Output()
	if err != nil {
		return nil, fmt.Errorf("consultest: %s version: %w", binary, err)
	}
	var major, minor int
	if _, err := fmt.Sscanf(string(out), "Consul v%d.%d", &major, &minor); err != nil {
		return nil, fmt.Errorf("consultest: %s version printed %.80q: %w", binary, out, err)
	}
	if major == 1 && minor < 14 {
		return nil, nil
	}
	return []string{"ports { grpc_tls = -1 }"}, nil // else every agent takes the same port
}
