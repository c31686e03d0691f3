package nodecmd

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/spf13/cobra"
)

func TestTheConsulAddressComesFromTheFlagOrConsulsVariable(t *testing.T) {
	for _, c := range []struct {
		variable string
		args     []string
		want     string
	}{
		{"", nil, "127.0.0.1:8500"},
		{"https://agent.test:8501", nil, "https://agent.test:8501"},
		{"agent.test:8500", []string{"--consul=127.0.0.1:8500"}, "127.0.0.1:8500"},
	} {
		t.Setenv("CONSUL_HTTP_ADDR", c.variable)
		var f consulFlags
		cmd := &cobra.Command{}
		f.register(cmd)
		if err := cmd.ParseFlags(c.args); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(f.discovery("demo", slog.Default())); got != "consul "+c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
