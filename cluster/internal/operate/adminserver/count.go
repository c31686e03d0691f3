package adminserver

import (
	"net/http"
	"strings"
)

// A counter is told of each request once it is answered.
type counter func(procedure string, status int)

// Counted makes the server call count for each answered request, with its HTTP status. The procedure is SERVICE/METHOD, the name of
// a probe, "events", "ui" or "other", so callers cannot add label values. With nil nothing is counted.
func Counted(count func(procedure string, status int)) Option {
	return func(o *options) { o.count = count }
}

func (count counter) around(h http.Handler) http.Handler {
	if count == nil {
		return h
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		noted := &statusWriter{w, http.StatusOK}
		h.ServeHTTP(noted, r)
		count(procedureOf(r.URL.Path), noted.status)
	})
}

func procedureOf(path string) string {
	procedure := strings.TrimPrefix(path, rpcPath)
	if _, known := orders()[procedure]; known {
		return procedure
	}
	if isCall(path) {
		return callProcedure
	}
	if path == "/v1/events" {
		return "events"
	}
	switch first, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/"); first {
	case "livez", "readyz", "active", "standby", "ui":
		return first
	default:
		return "other"
	}
}

type statusWriter struct {
	http.ResponseWriter
	status int
}

func (s *statusWriter) WriteHeader(status int) {
	s.status = status
	s.ResponseWriter.WriteHeader(status)
}

// Unwrap lets an http.ResponseController flush, and set deadlines.
func (s *statusWriter) Unwrap() http.ResponseWriter { return s.ResponseWriter }
