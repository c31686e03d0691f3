package process

// Waits reports whether the caller may still take an answer: it has had none, and is not known to have given up.
func (f From) Waits() bool { return !f.answered() }
