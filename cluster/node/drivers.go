package node

// A member's program is also that of the built-in drivers. Each takes its process over in an init function.
import (
	_ "github.com/gendac/gendac/cluster/internal/driver/ocf"      // the field ocf
	_ "github.com/gendac/gendac/cluster/internal/driver/postgres" // postgres:
	_ "github.com/gendac/gendac/cluster/internal/driver/redis"    // redis:
	_ "github.com/gendac/gendac/cluster/internal/driver/unit"     // the field systemd
)
