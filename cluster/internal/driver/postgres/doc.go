// Package postgres is the driver of "postgres:": a PostgreSQL primary on the active member, and streaming replicas on the standbys.
//
// The application's command is the keeper. It runs the server as its child, and clones or rewinds it until it streams from the active. The
// hooks and the probe are short processes that ask the keeper. All files are in one directory:
//
//	data       the data directory
//	data.new   an initdb or a clone that has not finished
//	data.old   the former data directory, if it could not be rewound; only an operator removes it
//	data.diverged-*  a copy from before a rewind, with commits that the primary lacked; only an operator removes it
//	run        the generated configuration, the keeper's socket, and its memory
//	.s.PGSQL.* the server's socket
//
// A database is a system identifier, a history is a timeline, and a position is a WAL location. The keeper keeps these rules:
//
//  1. The server accepts writes only between promote and demote. It starts as a standby, except that the data of a primary that was shut
//     down cleanly stays at rest until promote or follow says what it is to be.
//  2. Data that is gone, restored from a copy, or of another database is promoted only by force.
//  3. A standby is not promotable from when it hears of an active on another member than before, or finds that their logs differ, until it
//     streams on that active's timeline.
//  4. A standby is not rewound past log that it got from the member which is now the primary, unless that promotion was forced.
//  5. No data directory on which a server has run is deleted, and no commit is rewound before it is kept: see keepDiverged.
//  6. A standby that the cluster may have on record has every acknowledged commit: see synchrony.
//  7. A standby says that it has restarted until it has all that the primary had after that start: the rollback of a disk leaves no trace.
//  8. A former standby is promoted only by force if the cluster has no record of the database.
package postgres
