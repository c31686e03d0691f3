package pgstore

import "encoding/json"

// A failover or a restore can take the schema's sequence back. A new message may then get the reference of a lost one, which its receiver
// is still handling. So a commit compares the bodies of the messages that it is done with. The statement does that, and not a function of
// the schema, so that older schemas need no change.

const (
	// sameMessages holds if the reads in $5 find the bodies in $6.
	sameMessages = `($5::text = 'null' OR $6::bytea = (SELECT string_agg(o_body, ''::bytea ORDER BY o_read) FROM gendac_entity_read_v1($5::text::json)))`

	// sameFormerMessages is sameMessages for the schema of release 0.4.
	sameFormerMessages = `($5::text = 'null' OR $6::bytea = (SELECT string_agg(m.body, ''::bytea ORDER BY r.n)
		FROM json_to_recordset($5::text::json) AS r (n int, "group" text, key text, due bigint, ref bigint)
		JOIN gendac_entity_message m ON m.grp = r."group" AND m.key = decode(r.key, 'base64') AND m.due = r.due AND m.ref = r.ref + 1))`
)

// handledBy returns the arguments of sameMessages. Each read begins just before its message.
func handledBy(turns []*turn) (readsText string, bodies []byte) {
	var reads []read
	for _, t := range turns {
		for _, done := range t.change.Done {
			m, due := done.Message, microsOf(done.Message.Due)
			if len(m.Body) == 0 {
				continue
			}
			reads = append(reads, read{
				Number: len(reads), Of: "inbox", Group: m.To.Group, Key: bytesOf(m.To.Key), Until: due, Due: due, Ref: numberOf(m.Ref) - 1, Limit: 1,
			})
			bodies = append(bodies, m.Body...)
		}
	}
	text, _ := json.Marshal(reads) // texts, bytes and numbers cannot fail
	return string(text), bytesOf(bodies)
}

// An otherMessageError says that sameMessages does not hold. Like a conflict in the schema's functions, it has changed nothing.
type otherMessageError struct{}

func (otherMessageError) Error() string    { return "the message was handled before, or has changed" }
func (otherMessageError) SQLState() string { return conflict }
