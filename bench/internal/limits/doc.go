// Package limits tests real members at limits that the simulator does not have. See docs/internals/simulator.md.
package limits
