// Package assembly builds a member of a cluster from a transport, a storage, a fence runner and hooks. It has two hosts: package node adds
// sockets, disk, guard, admin API and telemetry, and package gendactest adds a simulated network and disk. Every rule about how a member
// behaves belongs here or below, so that the simulation covers it.
//
// A host calls New, Load, Connect, Start and Watch in that order, and sets up its own parts between them. After an error it calls Abort.
package assembly
