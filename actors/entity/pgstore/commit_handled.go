package pgstore

import "encoding/json"

// A failover or a restore can take the schema's sequence back. A new message may then get the reference of a lost one, which its receiver
// is still handling. So a commit compares the Proof of each handled message with the stored body. The statement does that, and not a
// function of the schema, so that older schemas need no change.

const (
	// sameMessages holds if the reads in $5 find the bodies in $6.
	sameMessages = `($5::text = 'null' OR ` + onPrimary + ` AND $6::bytea = (SELECT string_agg(o_body, ''::bytea ORDER BY o_read)
		FROM gendac_entity_read_v1($5::text::json)))`

	// sameFormerMessages is sameMessages for the first schema.
	sameFormerMessages = `($5::text = 'null' OR ` + onPrimary + ` AND $6::bytea = (SELECT string_agg(m.body, ''::bytea ORDER BY r.n)
		FROM json_to_recordset($5::text::json) AS r (n int, "group" text, key text, due bigint, ref bigint), LATERAL (SELECT body
			FROM gendac_entity_message WHERE grp = r."group" AND key = decode(r.key, 'base64') AND due = r.due AND ref = r.ref + 1 LIMIT 1) m))`
)

// handledBy returns the arguments of sameMessages. Each read begins just before its message.
func handledBy(turns []*turn) (readsText string, bodies []byte) {
	var reads []read
	for _, t := range turns {
		for _, done := range t.change.Done {
			m, due := done.Message, microsOf(done.Message.Due)
			if m.Proof == "" {
				continue
			}
			reads = append(reads, read{
				Number: len(reads), Of: "inbox", Group: m.To.Group, Key: bytesOf(m.To.Key), Until: due, Due: due, Ref: numberOf(m.Ref) - 1, Limit: 1,
			})
			bodies = append(bodies, m.Proof...)
		}
	}
	text, _ := json.Marshal(reads) // texts, bytes and numbers cannot fail
	return string(text), bytesOf(bodies)
}

// An otherMessageError says that sameMessages does not hold. Like a conflict in the schema's functions, it has changed nothing.
type otherMessageError struct{}

func (otherMessageError) Error() string    { return "the message was handled before, or has changed" }
func (otherMessageError) SQLState() string { return conflict }
