package admin

import "fmt"

// An Access is a level of rights on the admin API. Each level includes the lower ones. Caller is no level: it stands beside them.
type Access uint8

// What can be given. Zero is nothing.
const (
	// Viewer may make all calls that change nothing, and read the dictionary.
	Viewer Access = iota + 1
	// Operator may also move, stop and start what the specification has, stop members, read their logs, and write the dictionary.
	Operator
	// Admin may also change the specification, and with it which programs run.
	Admin
)

// Caller may call the exposed requests of entities, and nothing else. Operator and Admin include it; Viewer does not.
const Caller Access = 1 << 6

var accessNames = [...]string{"stranger", "viewer", "operator", "admin"}

// String is the access in one word.
func (a Access) String() string {
	if a == Caller {
		return "caller"
	}
	if int(a) < len(accessNames) {
		return accessNames[a]
	}
	return fmt.Sprintf("access(%d)", a)
}

// ParseAccess reads caller, viewer, operator or admin.
func ParseAccess(text string) (Access, error) {
	for _, a := range []Access{Caller, Viewer, Operator, Admin} {
		if text == a.String() {
			return a, nil
		}
	}
	return 0, fmt.Errorf("access %q: want caller, viewer, operator or admin", text)
}
