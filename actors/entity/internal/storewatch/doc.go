// Package storewatch judges the store of a group's entities: whether a unit may use it, whether it is failing, whether it has lost a
// write, and whether this member's units should go elsewhere. It is pure.
package storewatch
