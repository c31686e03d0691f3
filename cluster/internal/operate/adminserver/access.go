package adminserver

import (
	"errors"
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
)

// both returns the rights of somebody who has been given a and b.
func both(a, b admin.Access) admin.Access {
	return max(a&^admin.Caller, b&^admin.Caller) | (a|b)&admin.Caller
}

// granted returns an identity with these rights. Only its level can be compared with other levels.
func granted(name string, a admin.Access) identity {
	return identity{name: name, access: a &^ admin.Caller, isCaller: a&admin.Caller != 0}
}

// may reports whether an identity has an access.
func (who identity) may(need admin.Access) bool {
	if need == admin.Caller {
		return who.isCaller || who.access >= admin.Operator
	}
	return who.access >= need
}

// shownAccess names the rights of an identity in a refusal.
func (who identity) shownAccess() admin.Access {
	if who.isCaller && who.access == 0 {
		return admin.Caller
	}
	return who.access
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
func needs(path string) admin.Access {
	procedure, is := strings.CutPrefix(path, rpcPath)
	switch {
	case isCall(path):
		return admin.Caller
	case is && (forOperators[procedure] || revealing[procedure]):
		return admin.Operator
	case !is || !orders()[procedure]:
		return admin.Viewer
	default:
		return admin.Admin
	}
}

// accessOf is what groups may do, by the numbers of their groups.
func accessOf(byGroup map[string]admin.Access) (map[int]admin.Access, error) {
	if !peersAreKnown {
		return nil, errors.New("access by group needs Linux, where the kernel says who connects")
	}
	byID := map[int]admin.Access{}
	for group, access := range byGroup {
		gid, err := groupID(group)
		if err != nil {
			return nil, err
		}
		if access != admin.Caller && (access < admin.Viewer || access > admin.Admin) {
			return nil, fmt.Errorf("group %q: %v cannot be given", group, access)
		}
		byID[gid] = both(byID[gid], access)
	}
	return byID, nil
}
