// Package store is not for users: it keeps the records of the cluster in the dictionary. No other package spells their keys.
//
//	agents, leader --Record--> Write: transactions --> gdict --one watch--> Cache --> Feed --> agent, leader
//	                                                                          |
//	                                                                          +--> View --> status
//
// A Cache decodes each record once, when it has changed, and keeps what it has decoded. Nobody may change what it hands out.
//
// Promised: a Feed shows every record that is there and then every change, in the order of the log for each kind of record. An
// order comes with the lease term that this member held when it learned of it. A Write stores what it can: a record that the
// dictionary refuses does not keep the others out.
//
// A change of k records costs time in k. Only View costs time in the number of all records.
package store
