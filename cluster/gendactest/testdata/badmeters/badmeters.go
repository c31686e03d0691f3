// Package badmeters has the changed messages of bad releases of the meters. They travel under the names of the former messages, and a process
// tells such namesakes apart by their packages.
package badmeters

import "github.com/gendac/gendac/actors/entity"

type (
	reading struct {
		entity.Returns[string]
		Wh int64
	}
	laterReading struct{ WattHours int64 }
)

// Reading has a reply of another type.
type Reading = reading

// LaterReading has a renamed field.
type LaterReading = laterReading
