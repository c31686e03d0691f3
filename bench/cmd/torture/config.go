package main

import (
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// configOf is a member whose applications, if it has any, are processes.
func configOf(name string, what *spec.Spec, data string) node.Config {
	return node.Config{Name: name, Spec: what, DataDir: data, InMemory: data == "", Process: func(a spec.Application) func() app.App {
		return osproc.App(osproc.Config{Command: a.Command, Env: a.Env, StopTimeout: a.StopTimeout.Std()})
	}}
}
