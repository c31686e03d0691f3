package kubernetes

import (
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

var errNotFound = errors.New("404 Not Found")

// UnlabelPeers removes the value "active" from the labels of the pods named in peers for the units that are active here, until the watch
// ends. A dead member cannot do that itself, and Kubernetes takes most of a minute to notice a dead machine. Units is as for Label, and the
// watch must be another one. Active says whether this member is active for a unit at this instant. The service account must be allowed
// to get and patch those pods.
func (p *Pod) UnlabelPeers(w *roles.Watch, units map[string]model.Unit, peers []string, active func(model.Unit) bool, log *slog.Logger) {
	pods := p.url[:strings.LastIndex(p.url, "/")+1]
	follow(w, units, func(own labels) (err error) {
		if own.anyActive() {
			for _, peer := range peers {
				if at := pods + url.PathEscape(peer); at != p.url {
					err = errors.Join(err, p.unlabel(at, units, active))
				}
			}
		}
		p.peerFailure.Store(&err)
		return err
	}, log)
}

func (l labels) anyActive() bool {
	for _, role := range l {
		if role == app.Active.String() {
			return true
		}
	}
	return false
}

// unlabel never removes a successor's label: a label is stale if this member is still active after reading it, and the patch applies
// only to the version that was read.
func (p *Pod) unlabel(at string, units map[string]model.Unit, active func(model.Unit) bool) error {
	var peer struct {
		Metadata struct {
			ResourceVersion string
			Labels          map[string]string
		}
	}
	if err := p.request(http.MethodGet, at, nil, &peer); err != nil && !errors.Is(err, errNotFound) {
		return err
	}
	stale := labels{}
	for key, unit := range units {
		if peer.Metadata.Labels[key] == app.Active.String() && active(unit) {
			stale[key] = nil
		}
	}
	if len(stale) == 0 {
		return nil
	}
	return p.request(http.MethodPatch, at, map[string]any{"labels": stale, "resourceVersion": peer.Metadata.ResourceVersion}, nil)
}
