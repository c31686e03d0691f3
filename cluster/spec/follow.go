package spec

// follows checks a group whose units go where those of another one are, or are not, and takes over what it has from that one.
func (c *groupCheck) follows(g *Group) error {
	field, name := "at_standby", g.AtStandby
	switch {
	case g.AtStandby == "" && g.AtSpares == "":
		return nil
	case g.AtStandby != "" && g.AtSpares != "":
		return &Error{Field: "at_spares", Value: g.AtSpares, Problem: "does not go with at_standby: make two groups"}
	case g.AtSpares != "":
		field, name = "at_spares", g.AtSpares
	}
	other := c.checked[name]
	if other == nil || other.AtStandby+other.AtSpares != "" {
		return &Error{Field: field, Value: name, Problem: "unknown group: no group with candidates of its own has that name"}
	}
	if other.Pinned {
		return &Error{Field: field, Value: name, Problem: "has one unit on each member, which stays there"}
	}
	if err := refuse("does not go with "+field,
		clash{"on", len(g.On) > 0, "the other group says who the candidates are"},
		clash{"types", len(g.Types) > 0, "the other group says who the candidates are"},
		clash{"priority", g.Priority != 0 && g.Priority != other.Priority, "it has that of the other group"},
	); err != nil {
		return err
	}
	g.Priority = other.Priority
	if g.AtSpares != "" {
		g.Pinned = true
		return nil
	}
	if other.Standby == 0 {
		return &Error{Field: field, Value: name, Problem: "has no standbys"}
	}
	const instead = "there is one unit for each of the other group, which has one place"
	if err := refuse("does not go with "+field,
		clash{"copies", g.Copies != 0 && g.Copies != other.Copies, instead},
		clash{"standby", g.Standby != 0, instead},
		clash{"exclusive", g.Exclusive, instead},
		clash{"spares", g.Spares != Spares{}, instead},
		clash{"spread", g.Spread != "", instead},
		clash{"rebalance_after", g.RebalanceAfter != 0, "give it to the other group"},
		clash{"placement", g.Placement != "", instead},
		clash{"packed", g.Packed != nil && *g.Packed, "its units go to the standby as soon as there is one"},
		clash{"failover", g.Failover != "", "its units go to the standby as soon as there is one"},
	); err != nil {
		return err
	}
	g.Copies, g.Packed = other.Copies, new(false)
	return nil
}
