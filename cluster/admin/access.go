package admin

import (
	"errors"
	"fmt"
	"strings"
)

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

// with returns the rights of somebody who has been given both.
func (a Access) with(b Access) Access { return max(a&^Caller, b&^Caller) | (a|b)&Caller }

// granted returns an identity with these rights. Only its level can be compared with other levels.
func granted(name string, a Access) identity {
	return identity{name: name, access: a &^ Caller, isCaller: a&Caller != 0}
}

// may reports whether an identity has an access.
func (who identity) may(need Access) bool {
	if need == Caller {
		return who.isCaller || who.access >= Operator
	}
	return who.access >= need
}

// shownAccess names the rights of an identity in a refusal.
func (who identity) shownAccess() Access {
	if who.isCaller && who.access == 0 {
		return Caller
	}
	return who.access
}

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

// forOperators are the orders that need no admin.
var forOperators = map[string]bool{
	"Control/Ask": true, "Control/Withdraw": true, "Control/Switchover": true, "Member/Stop": true, "Raft/Transfer": true,
	"Dictionary/Store": true, "Dictionary/StoreMany": true, "Dictionary/Erase": true, "Dictionary/ErasePrefix": true, "Dictionary/Write": true,
	"Records/Treat": true, "Records/Delete": true,
}

// revealing are the questions whose answers are not for viewers. For entities, hidesState decides that by the group.
var revealing = map[string]bool{"Journal/Log": true, "Actors/Tree": true}

// needs is the least access for a path. A new procedure that could change something is for admins until it is decided otherwise.
func needs(path string) Access {
	procedure, is := strings.CutPrefix(path, rpcPath)
	switch {
	case isCall(path):
		return Caller
	case is && (forOperators[procedure] || revealing[procedure]):
		return Operator
	case !is || !orders()[procedure]:
		return Viewer
	default:
		return Admin
	}
}

// accessOf is what groups may do, by the numbers of their groups.
func accessOf(byGroup map[string]Access) (map[int]Access, error) {
	if !peersAreKnown {
		return nil, errors.New("access by group needs Linux, where the kernel says who connects")
	}
	byID := map[int]Access{}
	for group, access := range byGroup {
		gid, err := groupID(group)
		if err != nil {
			return nil, err
		}
		if access != Caller && (access < Viewer || access > Admin) {
			return nil, fmt.Errorf("group %q: %v cannot be given", group, access)
		}
		byID[gid] = byID[gid].with(access)
	}
	return byID, nil
}
