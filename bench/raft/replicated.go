package main

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

func startReplicated(dir string) (s system, _ error) {
	what, err := spec.Parse([]byte("{cluster: bench, members: {a1: {}, b1: {}, c1: {}}}"))
	if err != nil {
		return s, err
	}
	sums, board, nodes := replicated.Of("sums", apply), memory.NewBoard(), map[string]*node.Node{}
	for name := range what.Members {
		nodes[name], err = node.Start(node.Config{
			Name: name, Spec: what, Bind: "127.0.0.1:0", Discovery: board.Discovery(), DataDir: filepath.Join(dir, name), Unguarded: true,
			Leaders: []genleader.Declaration{sums},
		})
		if err != nil {
			return s, err
		}
	}
	leader := nodes["a1"]
	s.call = func(a add) error {
		_, err := sums.Call(context.Background(), leader.System(), a)
		return err
	}
	s.stop = func() (err error) {
		for _, n := range nodes {
			err = errors.Join(err, n.Stop(context.Background(), node.Force()))
		}
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if _, err := sums.Call(ctx, leader.System(), add{}); err != nil {
		return s, err
	}
	_, err = leader.TransferLeadership(ctx, sums.Name(), leader.Name())
	return s, err
}
