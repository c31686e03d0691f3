package storeconn

// Dictionary is the place of a group without a store of its own.
const Dictionary = ""

// Places are what a unit knows when it asks whether it may keep its entities in a place.
type Places struct {
	Wanted     string // the unit's own
	Declared   string // in the record of the group
	IsDeclared bool   // that record exists
	IsInUse    bool   // the unit has had its store open before
	IsMovable  bool   // only a move changes the place of its group

	DictionaryHasState    bool
	DictionaryHasMessages bool
	OthersHaveClaims      bool // other units of the group serve keys
}

// A Ruling answers that question.
type Ruling uint8

// The rulings. All from OtherStore on are refusals.
const (
	Use     Ruling = iota
	Declare        // the place first, on the condition that the record has not changed
	OtherStore
	StateInDictionary
	MessagesInDictionary
	DictionaryInUse // by other units, which may write at any moment
)

// Rule refuses a place in which the group's entities would seem new. A unit claims keys only after it may use its place, so while no
// store is declared, a unit with a claim uses the dictionary.
func Rule(p Places) Ruling {
	switch {
	case p.IsDeclared && p.Declared == p.Wanted:
		return Use
	case p.Declared != Dictionary, p.IsDeclared && p.IsMovable:
		return OtherStore
	case p.Wanted == Dictionary:
		return Declare
	case p.DictionaryHasState:
		return StateInDictionary
	case p.DictionaryHasMessages:
		return MessagesInDictionary
	case p.IsInUse && !p.IsDeclared: // somebody has erased the record
		return Declare
	case p.OthersHaveClaims:
		return DictionaryInUse
	}
	return Declare
}
