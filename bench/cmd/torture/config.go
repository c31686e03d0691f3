package main

import (
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/bench/rig/banktest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// walletGroup has the entities of a run with operations.
const walletGroup = "wallets"

// configOf is a member whose applications, if it has any, are processes and the wallets.
func configOf(name string, what *spec.Spec, data string) node.Config {
	apps := app.Registry{"wallet": banktest.App()}
	const secret = "only-the-namespaces-of-this-run-reach-its-members"
	return node.Config{Name: name, Spec: what, Secret: secret, DataDir: data, InMemory: data == "", Apps: apps, Process: func(a spec.Application) func() app.App {
		return osproc.App(osproc.Config{Command: a.Command, Env: a.Env, StopTimeout: a.StopTimeout.Std()})
	}}
}
