// Command torture runs a cluster of real processes in network namespaces, lets clients on every member use the dictionary
// while members are killed, paused, stopped and cut off from each other at random, and then judges what all of them saw.
//
//	go run ./bench/cmd/torture -minutes 10 -seed 7
//
// With -operations the members also run three services, each a tree of processes, and between the faults they are told to apply and roll back
// specifications, to follow wishes, and to remove and add members. Each process appends to one file, which shows whether a service ever ran
// twice, whether its epoch fell, and whether it runs again after the faults. Clients also move money between entities by durable messages
// and set reminders: no cent may be lost or made, and each reminder has to fire once.
//
// With -services as well, they run a synchronous and an asynchronous database, whose log is a file for each member. Servers crash in place,
// logs are emptied or replaced by older copies, and there are maintenance and forced promotions in place of changes of membership. There may be
// one writer at a time, and a new one may lack only the acknowledged writes that docs/services/services.md allows. After the faults all copies have to be in step.
//
// It needs root on Linux, and iproute2. It prints the seed and every fault with its time; the same seed chooses the same
// faults, as far as the members are ready for them. When something was wrong it exits with status 1 and says where the
// history and the pictures of what is not linearizable are.
package main
