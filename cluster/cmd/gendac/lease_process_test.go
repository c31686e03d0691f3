//go:build process

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/dictclient"
	"github.com/gendac/gendac/gdict"
)

const (
	holderOf  = "GENDAC_TEST_HOLDER" // the members that such a process asks
	holderKey = "workers/7"
	holderTTL = 5 * time.Second
)

// holdLease is the program of a process that has a lease until it is killed. It says so when its key is stored.
func holdLease(members string) error {
	c, err := dictclient.New(dictclient.Config{Members: strings.Split(members, ",")})
	if err != nil {
		return err
	}
	l, err := c.Lease(context.Background(), holderTTL)
	if err != nil {
		return err
	}
	if _, err := c.StoreIfMissing(context.Background(), holderKey, nil, gdict.OwnedBy(l.Owner())); err != nil {
		return err
	}
	fmt.Println("held")
	<-l.Done()
	return l.Err()
}

// TestAClientsKeysGoWithItsProcess, and stay when the member is killed that it asks.
func TestAClientsKeysGoWithItsProcess(t *testing.T) {
	t.Parallel()
	s := newSite(t, "fast")
	s.startPair(t)
	s.ready(t, "a1", "b1", "w1")
	leader := s.leader(t, "w1")
	names := slices.DeleteFunc([]string{"a1", "b1", "w1"}, func(name string) bool { return name == leader })
	asked := []string{s.running[leader].Admin, s.running[names[0]].Admin, s.running[names[1]].Admin}
	holder := rig.Talk(t, rig.Self(holderOf+"="+strings.Join(asked, ",")))
	holder.Line(ample.Within)
	c, err := dictclient.New(dictclient.Config{Members: asked[1:]})
	rig.Check(t, err)
	defer c.Close()
	w := c.Watch(holderKey)
	defer w.Close()

	s.running[leader].Kill() // the leader, which the holder asks
	delete(s.running, leader)
	for end := time.After(holderTTL * 3 / 2); ; {
		select {
		case e := <-w.Events():
			if e.Erased {
				t.Fatal("the key has gone, and its holder runs")
			}
			continue
		case <-end:
		}
		break
	}
	killed := time.Now()
	holder.Kill()
	defer time.AfterFunc(10*holderTTL, w.Close).Stop()
	for e := range w.Events() {
		if e.Erased {
			t.Logf("the key has gone %v after its holder", time.Since(killed).Round(time.Millisecond))
			return
		}
	}
	t.Errorf("the watch has ended: %v", w.Err())
}
