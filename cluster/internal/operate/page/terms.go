package page

import (
	"slices"
	"strings"
)

// A term is a word that a newcomer would not know. Each view explains its terms at its foot, and a state also where the pointer rests on it.
type term struct {
	Name, Meaning string
	views         string
}

var terms = []term{
	{"unit", "Applications that run together on one member, and move together: a group, or one of its copies.", "overview unit member plan act history logs"},
	{"member", "One gendac process, mostly one for each machine.", "overview unit member plan"},
	{"active", "This member runs the unit. At most one does at any moment.", "overview unit member plan act"},
	{"standby", "This member is ready to take the unit over.", "overview unit member plan act"},
	{"voter", "A member that elects the leader. Without more than half of the voters, everything stops.", "overview member plan"},
	{"witness", "A voter that runs no unit.", "overview member"},
	{"lease", "A member's permission to run units, which the leader renews all the time. When it runs out, the member's units stop.", "overview unit member plan history"},
	{"lease margin", "The least time that was left of the lease before a renewal. Near zero, units may stop without a fault.", "member"},
	{"guard", "A small process beside each member. It tells the others that a killed member runs nothing, so they need not wait for its lease.", "overview unit member plan history"},
	{"failover", "A unit starts on another member because its active was lost.", "overview unit member plan history"},
	{"takeover", "A unit starts on another member after its active has stopped.", "overview unit member plan act history"},
	{"switchover", "The command for a takeover by the standby.", "overview unit audit"},
	{"outage", "The time from the last moment at which a unit is known to have served until it runs again.", "overview unit member plan act history"},
	{"wish", "An operator's request that the cluster has stored, such as a move or a block. gendac wishes lists them.", "overview unit member history audit"},
	{"open", "The wish is being carried out.", ""},
	{"in force", "The wish is carried out, and holds until somebody cancels it.", "overview unit member history"},
	{"blocked", "The member is up, and gets no units until somebody cancels the block.", "overview member plan"},
	{"drained", "The member is up, and gets no units until somebody cancels the drain.", ""},
	{"halted", "The unit is stopped until somebody cancels the halt.", "overview unit member"},
	{"unpermit", "The command that keeps a unit away from one member.", "unit audit"},
	{"suspect", "The member is silent. It may still act until its lease has run out.", "overview member history"},
	{"dead", "The member's process is gone.", ""},
	{"left", "The member has stopped in order.", ""},
	{"lost", "This member was active, and is gone.", ""},
	{"down", "The unit should run, and does not. Its alarm says why.", ""},
	{"idle", "Nothing runs.", ""},
	{"quiescing", "The active is finishing its work, in order to hand over.", "unit"},
	{"quiesced", "The former active has finished its work.", ""},
	{"epoch", "A number that rises with each new active of a unit.", "unit plan act"},
	{"instance", "One application of a unit on one member.", "unit"},
	{"lag", "How much of the active's latest work a standby lacks.", "unit"},
	{"probe", "A check that asks a service for its role, and for its position in its log.", "unit"},
	{"specification", "The cluster's description of its members, applications and groups. Each change is a new version.", "member plan history"},
	{"caller", "Who has called, as the member has verified it. The name under \"claims to be\" is not verified.", "audit"},
	{"revision", "A number that rises with each change of the dictionary.", "dictionary"},
	{"mailbox", "The number of messages that wait for an actor.", "actors"},
	{"entity", "An actor with stored state, one for each key.", "entities entity"},
	{"parked", "The message has failed too often, and waits for an operator.", "entities entity"},
}

func termsOf(view string) []term {
	return slices.DeleteFunc(slices.Clone(terms), func(t term) bool { return !slices.Contains(strings.Fields(t.views), view) })
}

func meaningOf(name string) string {
	if i := slices.IndexFunc(terms, func(t term) bool { return t.Name == name }); i >= 0 {
		return terms[i].Meaning
	}
	return ""
}
