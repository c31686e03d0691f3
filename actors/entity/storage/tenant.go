package storage

import "context"

// A Tenant is the cluster for which a Store is opened.
type Tenant struct {
	// Cluster tells clusters apart, also those of one name. It is positive and random, and lasts as long as the cluster's dictionary. A
	// store should refuse another cluster than its own.
	Cluster int64
	// Expects is the name that Open has returned to this group before; empty if it has not. A store that is empty then has lost its data,
	// and should not begin anew.
	Expects string
	// Knows has the names that Open has returned to any group of the cluster.
	Knows []string
}

type tenantKey struct{}

// WithTenant returns a context for Store.Open. A unit gives each Open one.
func WithTenant(ctx context.Context, t Tenant) context.Context {
	return context.WithValue(ctx, tenantKey{}, t)
}

// TenantOf returns the Tenant of the context of Store.Open, if it has one.
func TenantOf(ctx context.Context) (Tenant, bool) {
	t, has := ctx.Value(tenantKey{}).(Tenant)
	return t, has
}
