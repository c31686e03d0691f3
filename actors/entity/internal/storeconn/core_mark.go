package storeconn

// A Mark is what a store knows of the latest move of a group. Its JSON is a stored format. The mover writes the mark before it erases the
// source, and then gives the dictionary the same epoch. So a side with a lower epoch has been restored to a time before that move.
type Mark struct {
	Epoch   uint64 `json:"epoch"` // zero: there has been no move
	ToStore bool   `json:"to_store"`
}

// A Staleness says why the place that a group has declared lacks its current state.
type Staleness uint8

// The kinds of Staleness.
const (
	Current           Staleness = iota
	MovedToStore                // the dictionary is from before a move to the store
	MovedToDictionary           // the dictionary is from before a move that has emptied the store
	StoreBeforeMove             // the store is from before the move that has filled it
)

// Judge compares a mark with the dictionary's epoch of the group's latest move, and with the place that the dictionary declares.
func (m Mark) Judge(known uint64, usesStore bool) Staleness {
	switch {
	case m.Epoch < known && usesStore:
		return StoreBeforeMove
	case m.Epoch <= known, m.ToStore == usesStore:
		return Current
	case m.ToStore:
		return MovedToStore
	}
	return MovedToDictionary
}
