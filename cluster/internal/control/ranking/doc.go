// Package ranking compares the members that could run a unit, in the order that package placement describes, and asks a program's own
// placement.Func. The planner makes the candidates: they are fit for the place, and what runs is kept before anybody is compared.
package ranking
