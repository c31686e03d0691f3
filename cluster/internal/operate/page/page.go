// Package page is not for users: it is the web page of a member: who is active, why, since when, the last outage, and what happens if a
// machine dies.
//
// The page knows the cluster only through the admin.Client of its visitor, so it can do nothing that the API refuses. It keeps no state but
// the doctor's latest examination. All its links are relative, so a proxy may serve it under any path.
//
// The files static/htmx* and static/hx-sse.min.js are unchanged from "npm pack htmx.org@4.0.1".
package page

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/model"
)

//go:embed static templates
var files embed.FS

// templates are parsed for the first visitor: a member whose page nobody opens has no memory for them.
var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(functions()).ParseFS(files, "templates/*.html"))
})

const (
	policy       = "default-src 'self'; frame-ancestors 'none'; form-action 'self'; base-uri 'none'"
	clusterGroup = "gendac.cluster" // the name of the cluster's own Raft group
	pageRows     = 50
	otherMember  = time.Second // how long a view waits for another member
)

// A view is one screen. The template of its name is updated live. The template NAME-form, if there is one, is not, so that typed text stays.
type view struct {
	title string
	load  func(context.Context, *visit) (any, error)
	// again is how often the view is loaded while no record changes. Zero: it is not live.
	again time.Duration
}

var views = map[string]view{
	"overview":   {"Overview", loadOverview, 5 * time.Second}, // the alarms of members change no record
	"unit":       {"Unit", loadUnit, 30 * time.Second},
	"member":     {"Member", loadMember, 30 * time.Second},
	"entities":   {"Entities", loadEntities, 5 * time.Second},
	"entity":     {"Entity", loadEntity, 5 * time.Second},
	"history":    {"History", loadHistory, 30 * time.Second},
	"audit":      {"Audit", loadAudit, 30 * time.Second},
	"dictionary": {"Dictionary", loadDictionary, 30 * time.Second},
	"actors":     {"Actors", loadActors, 10 * time.Second},
	"logs":       {"Logs", loadLogs, pulse},
	"plan":       {"Plan", loadPlan, 0},
	"act":        {"Confirm", loadAction, 0},
}

// A visit is one request for a view. Templates get it as their data.
type visit struct {
	adminserver.Visitor
	Cluster string
	View    string
	Query   url.Values // of the URL and of a form
	Posted  bool

	examined *examinations

	Group  admin.RaftGroup // who answers, who leads, and who else there is
	Data   any             // what the view has loaded
	Err    error           // why it has not
	Wishes []model.Wish    // all that are kept, if the view shows any
	Alarms []admin.Alarm   // if the view shows any
}

// Q returns a parameter of the request.
func (v *visit) Q(name string) string { return v.Query.Get(name) }

// Title is the heading of the view.
func (v *visit) Title() string { return strings.TrimSpace(views[v.View].title + " " + v.Q("name")) }

// Operates says whether the visitor may make wishes. It only hides links: the API decides.
func (v *visit) Operates() bool { return v.Access >= admin.Operator }

// MemberState is the state of a member, or else the wish that keeps it empty.
func (v *visit) MemberState(m admin.Member) string { return wishes.MemberState(m, v.Wishes) }

// UnitState is the phase of a unit. An idle one is "halted", or "down" if it has a critical alarm.
func (v *visit) UnitState(g admin.Group) string {
	state := wishes.UnitState(g, v.Wishes)
	isCritical := func(a admin.Alarm) bool { return a.Unit == g.Name && a.Severity == admin.Critical }
	if state == record.Idle.String() && slices.ContainsFunc(v.Alarms, isCritical) {
		return "down"
	}
	return state
}

// Problem says why the view is not loaded, without the name of a Go package.
func (v *visit) Problem() string {
	if v.Err == nil {
		return ""
	}
	return strings.TrimPrefix(strings.TrimPrefix(v.Err.Error(), "admin: "), "bad request: ")
}

// Live says whether the view follows the cluster.
func (v *visit) Live() bool { return views[v.View].again > 0 }

// With returns the link to this view with one parameter changed.
func (v *visit) With(name, value string) string {
	q := url.Values{}
	for key := range v.Query {
		q.Set(key, v.Q(key))
	}
	q.Del("live")
	q.Set(name, value)
	return v.View + "?" + q.Encode()
}

// at returns a client whose questions another member answers.
func (v *visit) at(member string) admin.Client {
	c := v.Client
	c.Member = member
	return c
}

// load asks the API for all that the view shows.
func (v *visit) load(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
	defer cancel()
	if v.Group, v.Err = v.Client.RaftGroup(ctx, clusterGroup); v.Err == nil {
		v.Data, v.Err = views[v.View].load(ctx, v)
	}
}

// Part renders the template of that name; nothing if there is none.
func (v *visit) Part(name string) (template.HTML, error) {
	t := templates().Lookup(name)
	if t == nil {
		return "", nil
	}
	var b bytes.Buffer
	err := t.Execute(&b, v)
	return template.HTML(bidiSpelled.Replace(b.String())), err
}

// New returns the page of the cluster of that name, for adminserver.WithUI.
func New(cluster string) adminserver.UI {
	open, examined := make(chan struct{}, maxLive), &examinations{latest: map[admin.Access]examination{}}
	return func(w http.ResponseWriter, r *http.Request, who adminserver.Visitor) {
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Referrer-Policy", "same-origin")
		w.Header().Set("Cache-Control", "no-store")
		name := cmp.Or(strings.TrimPrefix(r.URL.Path, admin.UIPath), "overview")
		if strings.HasPrefix(name, "static/") {
			w.Header().Set("Cache-Control", "private, max-age=300")
			http.ServeFileFS(w, r, files, name)
			return
		}
		if _, known := views[name]; !known {
			http.NotFound(w, r)
			return
		}
		if err := r.ParseForm(); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		v := &visit{Visitor: who, Cluster: cluster, View: name, Query: r.Form, Posted: r.Method == http.MethodPost, examined: examined}
		if v.Live() && v.Query.Has("live") {
			select {
			case open <- struct{}{}:
				defer func() { <-open }()
				v.stream(r.Context(), w)
			default:
				http.Error(w, "Too many pages are open at this member: close one, or ask another member.", http.StatusServiceUnavailable)
			}
			return
		}
		v.load(r.Context())
		v.answer(w)
	}
}

// A redirect is what a view loads that has changed something: where the visitor goes on.
type redirect string

// answer writes what the view has loaded.
func (v *visit) answer(w http.ResponseWriter) {
	if to, is := v.Data.(redirect); is && v.Err == nil {
		w.Header().Set("Location", string(to)) // http.Redirect would make it absolute
		w.WriteHeader(http.StatusSeeOther)
		return
	}
	if list, is := v.Data.(exporter); is && v.Err == nil && v.Query.Has("export") {
		w.Header().Set("Content-Type", "application/x-ndjson")
		w.Header().Set("Content-Disposition", "attachment; filename="+v.View+".ndjson")
		list.export(w)
		return
	}
	text, err := v.Part("layout")
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(statusOf(v.Err))
	fmt.Fprint(w, text)
}

func statusOf(err error) int {
	switch exit := admin.CodeOf(err).Exit(); {
	case err == nil:
		return http.StatusOK
	case admin.IsForbidden(err):
		return http.StatusForbidden
	case errors.Is(err, admin.ErrBadRequest):
		return http.StatusBadRequest
	case exit == admin.ExitNotFound:
		return http.StatusNotFound
	case exit == admin.ExitConflict:
		return http.StatusConflict
	default:
		return http.StatusServiceUnavailable
	}
}
