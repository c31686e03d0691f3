// Package redis is the driver of "redis:": a Redis primary on the active member, and replicas on the standbys.
//
// The application's command becomes redis-server, which starts as a replica of nobody. Hooks and probe are single commands to it. Beside
// Redis's own files, the directory has run, with the generated configuration and these notes:
//
//	heard    the last activation that this member knows of, which may be its own
//	joined   the last one whose history the data is known to be on
//	left     the history that the running server had when it was told to follow that activation
//	offset   a position that the append-only file has; Redis forgets its own when it restarts from that
//	origin   whether the files are those that a server last ran on, or a restored copy
//	busy     since when checks have found a script running
//
// A history is a replication id. A replica takes whatever its primary has, so data that is gone or restored is promoted only by force. A former
// primary first keeps its files, as appendonlydir.diverged-*, if it may have writes that the new one lacks.
package redis
