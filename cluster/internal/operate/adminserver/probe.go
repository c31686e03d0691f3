package adminserver

import (
	"fmt"
	"net/http"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
)

// probes are the paths for balancers and for what supervises the process. They take GET, HEAD and OPTIONS, as HAProxy sends it.
type probes struct{ backend Backend }

func (p *probes) register(mux *http.ServeMux) {
	for _, role := range []app.Role{app.Active, app.Standby} {
		mux.HandleFunc("/"+role.String()+"/{unit...}", probe(func(r *http.Request) (int, any, error) {
			most, err := lagOf(r)
			if err != nil {
				return 0, nil, err
			}
			held, err := p.backend.Role(r.PathValue("unit"), role)
			switch lag := time.Duration(held.Lag) * time.Millisecond; {
			case err != nil || most < 0:
			case held.LagUnknown:
				err = fmt.Errorf("%w: its lag is unknown", admin.ErrNotHeld)
			case lag > most:
				err = fmt.Errorf("%w: it is %v behind", admin.ErrNotHeld, lag)
			}
			return http.StatusOK, held, err
		}))
	}
	mux.HandleFunc("/livez", probe(func(r *http.Request) (int, any, error) {
		return http.StatusOK, admin.Liveness{Alive: true}, p.backend.Alive(r.Context())
	}))
	mux.HandleFunc("/readyz", probe(func(r *http.Request) (int, any, error) {
		if err := readiness(r.Context(), p.backend, r.URL.Query().Has("proven")); err != nil {
			return http.StatusServiceUnavailable, admin.Readiness{Member: p.backend.Name(), Reason: err.Error()}, nil
		}
		return http.StatusOK, admin.Readiness{Member: p.backend.Name(), Ready: true}, nil
	}))
}

// lagOf reads how far behind a member may be; negative: as far as it is.
func lagOf(r *http.Request) (time.Duration, error) {
	text := r.URL.Query().Get("lag")
	if text == "" {
		return -1, nil
	}
	lag, err := time.ParseDuration(text)
	if err != nil || lag < 0 {
		return 0, fmt.Errorf("%w: lag: %q: want a duration such as 5s", admin.ErrBadRequest, text)
	}
	return lag, nil
}

func probe(ask func(*http.Request) (status int, body any, err error)) http.HandlerFunc {
	const allowed = "GET, HEAD, OPTIONS"
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.Method {
		case http.MethodGet, http.MethodHead, http.MethodOptions:
		default:
			w.Header().Set("Allow", allowed)
			refuse(w, fmt.Errorf("%w: %s takes %s, not %s", admin.ErrMethod, r.URL.Path, allowed, r.Method))
			return
		}
		defer func() {
			if p := recover(); p != nil {
				refuse(w, fmt.Errorf("%w: %v", admin.ErrInternal, p))
			}
		}()
		status, body, err := ask(r)
		if err != nil {
			refuse(w, err)
			return
		}
		answer(w, status, body)
	}
}
