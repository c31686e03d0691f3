// Package storage is the contract between entities and the place that keeps their records, remembered replies and durable messages.
//
// To write a store, implement [Store], and pass the suite of package storetest. [Redactor] adds the deletion of keys, [BulkStore] listing,
// migration and purging, and [ReplyLister] the exact expiry of replies. Package pgstore is such a store.
//
// A program that only uses a store need not import this package: package entity has aliases of its names.
package storage
