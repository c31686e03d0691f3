// Package dictstore has the layout of the keys of entities in the cluster's dictionary, and the storage.Store that keeps records, replies
// and durable messages under those keys.
package dictstore
