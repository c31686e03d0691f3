// Package postgres is the driver of "postgres:": a PostgreSQL primary on the active member, and streaming replicas on the standbys.
//
// The application's command is the keeper. It runs the server as its child, always starts it as a standby, and clones or rewinds it until
// it streams from the active. The hooks and the probe are short processes that ask the keeper. All files are in one directory:
//
//	data       the data directory
//	data.new   an initdb or a clone that has not finished
//	data.old   the former data directory, if it could not be rewound; only an operator removes it
//	run        the generated configuration, the keeper's socket, and its memory
//	.s.PGSQL.* the server's socket
//
// Positions are WAL locations. They compare only along one history, so a standby reports none from when it hears of an active until it
// streams on that active's timeline.
package postgres
