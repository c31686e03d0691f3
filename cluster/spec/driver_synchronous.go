package spec

// Up to release 0.8, PostgreSQL was asynchronous unless the specification said otherwise, and "synchronous: false" was not stored.
//
//  1. Validate writes the present default into a new specification. So what is stored means the same to members of every release.
//  2. ParseJSON reads what is stored. There, a missing field stays missing, and means asynchronous.
//  3. The digests that say whether a server must restart take false for missing, as a member of 0.8 does.

// IsSynchronous reports whether commits wait for a standby. The specification must be validated.
func (p *Postgres) IsSynchronous() bool { return p.Synchronous != nil && *p.Synchronous }

// fill leaves a file of 0.8 that lowers synchronous_commit as it is, so that its member starts. CheckNew refuses it.
func (p *Postgres) fill() {
	if p.Synchronous == nil && !p.isStored && !p.lowersCommit() {
		p.Synchronous = new(true)
	}
}

func (p *Postgres) lowersCommit() bool {
	v, given := p.Settings["synchronous_commit"]
	return given && v != "on" && v != "remote_apply"
}

// markStored keeps Validate from giving the applications of a stored specification a default that they did not have.
func (s *Spec) markStored() {
	for _, a := range s.Applications {
		if a.Postgres != nil {
			a.Postgres.isStored = a.Postgres.Synchronous == nil
		}
	}
}

// asStarted returns the application without "synchronous: false".
func (a Application) asStarted() Application {
	if a.Postgres != nil && !a.Postgres.IsSynchronous() {
		p := *a.Postgres
		p.Synchronous = nil
		a.Postgres = &p
	}
	return a
}

// MarshalYAML writes that a stored database is asynchronous, which a file has to say.
func (p *Postgres) MarshalYAML() (any, error) {
	type plain Postgres
	written := plain(*p)
	if p.isStored {
		written.Synchronous = new(p.IsSynchronous())
	}
	return written, nil
}
