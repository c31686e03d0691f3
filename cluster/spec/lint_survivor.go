package spec

import "github.com/gendac/gendac/actors/plumbing/clients"

// survivor warns of a service that may outlive its command, if nothing would end it or notice that.
func (l *linter) survivor(name string) {
	a := l.Applications[name]
	switch client := clients.In(a.Command); {
	case a.cleansUp():
	case client != "":
		l.warn("applications: %s: killing %s does not end its service, so two can be active at once: give it an on_stop that ends the service", name, client)
	case len(a.Promote) > 0 && a.Probe == nil:
		l.warn("applications: %s: if demote fails and the service outlives its command, two are active at once: give it a probe", name)
	}
}
