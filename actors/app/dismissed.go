package app

// Dismissed is closed when the instance is no longer wanted on this member in any role, or has failed for good. If that is why a role is left,
// it is closed before App.Stop is called. It ends what outlives a role, such as a demoted database that runs on as a replica. It is nil in a
// test that gave none.
func (c *Context) Dismissed() <-chan struct{} { return c.entry.Dismissed }
