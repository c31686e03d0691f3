package entity

import (
	"github.com/gendac/gendac/actors/entity/storage"
)

// An Address names an entity by its fields Group and Key. See [storage.Address].
type Address = storage.Address

// A Store keeps the records, the remembered replies and the durable messages of entities. See [storage.Store].
type Store = storage.Store

// A Redactor is a Store that supports Entity.Delete. See [storage.Redactor].
type Redactor = storage.Redactor

// A BulkStore is a Store whose groups an operator can list, move and purge. See [storage.BulkStore].
type BulkStore = storage.BulkStore

// Errors of a Store. None of them leaves a change behind.
var (
	// ErrConflict says that a condition of a Change does not hold, or that its Owner has been fenced.
	ErrConflict = storage.ErrConflict
	// ErrUnavailable says that the store cannot be reached. Try again later.
	ErrUnavailable = storage.ErrUnavailable
	// ErrWentBack says that the store has lost a write that it had acknowledged.
	ErrWentBack = storage.ErrWentBack
)
