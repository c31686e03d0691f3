package planner

// Complete is a plan with everything that it has not changed, for comparison with Make.
func (p *Planner) Complete(plan Plan) Whole { return p.whole(plan) }

// Loads is of how many member incarnations the planner knows what they hold.
func (p *Planner) Loads() int { return p.roster.Processes() }
