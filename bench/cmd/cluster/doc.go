// Command cluster measures the cluster controller with real processes: how long units stand still when a member is killed,
// paused, cut off or stopped, whether two members ever act for one unit, and what that costs.
//
//	parent --starts, kills, pauses, stops--> m1 m2 m3      N units, each active on one member
//	   ^                                     |  |  |
//	   +---- "unit 7 acts, epoch E, at T" ---+--+--+        records on the members' stdout
//
// Each mix is a group with many copies and one application, which does nothing but say that it is active; a copy is a unit.
// The parent judges by these records alone; T is read from the clock that all processes of the machine share. The exit
// status is 1 if two members acted for one unit of gendac at once, if a unit did not come back, or if the members did not
// get equal shares at the first start.
//
//	go run ./bench/cmd/cluster -units 300 -kill every=5s -for 60s
//	go run ./bench/cmd/cluster -units 300 -mix partition,pool,pair,each
//	go run ./bench/cmd/cluster -units 100,1000,10000 -members 3,9,31     # growth
//	go run ./bench/cmd/cluster -rtt 70ms -bandwidth 100Mbit -freeze 5s -inbound 9s -burst 9s -stall 20s   # needless outages
//	go run ./bench/cmd/cluster -units 300 -members 5 -discovery consul -churn every=5s -for 5s   # processes that come and go
//	go run ./bench/cmd/cluster -units 1000 -mix pool -peer otp,etcd,consul
//	go run ./bench/cmd/cluster -units 10000 -virtual -members 100,1000   # the leader alone, its members a table
//
// The figures of one run are meant to be compared with each other: the machine may be busy with something else.
package main
