package consul

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/hashicorp/consul/api"
)

// Proto.Actor's cluster also registers its members as the service of its name, and takes every passing instance for one of its own. So
// no cluster begins under a name that it uses. One that exists already goes on, and logs the clash.

// A sharedNameError says that Proto.Actor's cluster uses the cluster's name.
type sharedNameError struct{ cluster string }

func (e *sharedNameError) Error() string {
	return fmt.Sprintf("consul: the service %q has members of Proto.Actor's cluster, which would count this member as one of theirs: "+
		"give one of the clusters another name", e.cluster)
}

func isOfProtoActor(e *api.ServiceEntry) bool {
	if e == nil || e.Service == nil {
		return false
	}
	return e.Service.ID != "" && e.Service.Meta["id"] == e.Service.ID
}

// noteProtoActor remembers whether a list of the service has members of Proto.Actor's cluster, and logs when they appear.
func (a *agent) noteProtoActor(entries []*api.ServiceEntry) {
	shared := slices.ContainsFunc(entries, isOfProtoActor)
	if wasShared := a.sharesName.Swap(shared); shared && !wasShared {
		a.logger.Error("cluster name is shared", slog.Any("err", &sharedNameError{a.cluster}))
	}
}
