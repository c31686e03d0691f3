package entity

import (
	"github.com/gendac/gendac/actors/entity/internal/layout"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// Layout is what a member gives gdict.EntityLayout; programs have no use for it.
func Layout() entitydata.Layout { return layout.Keys{} }
