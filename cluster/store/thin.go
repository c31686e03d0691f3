package store

import "github.com/gendac/gendac/gdict"

// thinKeys are the prefixes that every thin member follows: all of keys.go but those that grow with the units.
var thinKeys = []string{
	memberKeys, admissionKeys, founderKeys, leavingKeys, wishKeys, wishCounter, historyKeys, membershipKey, specificationKey, formerKeys,
	epochsKey, callKeys, tokenKeys, NameKeys,
}

// ThinParts returns the records that the thin member of a name follows from its start. Of the orders, those are the ones that name it.
func ThinParts(member string) []gdict.Part {
	parts := []gdict.Part{{Prefix: orderKeys, Containing: `"` + member + "/"}}
	for _, prefix := range thinKeys {
		parts = append(parts, gdict.Part{Prefix: prefix})
	}
	return parts
}

// OrderKeys returns a prefix of the keys of all orders of a group.
func OrderKeys(group string) string { return orderKeys + group }
