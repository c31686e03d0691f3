package node

import (
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestTheAdminAPIGuardsTheKeysOfTheCluster(t *testing.T) {
	if admin.ReservedKeys != store.Reserved {
		t.Errorf("the API guards %q, the members write under %q", admin.ReservedKeys, store.Reserved)
	}
}
