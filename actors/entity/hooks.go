package entity

import "github.com/gendac/gendac/actors/plumbing/entityhost"

func init() {
	entityhost.Stats = statsOf
	entityhost.Observe = observe
	entityhost.PreflightOf = preflightOf
	entityhost.Purge = purge
	entityhost.Restored = restored
}
