//go:build process

package main

import (
	"strings"
	"testing"
)

// TestATokenIsGoodAtEveryMember, and nowhere once it is revoked.
func TestATokenIsGoodAtEveryMember(t *testing.T) {
	s := newSite(t, "fast")
	s.startPair(t)
	s.ready(t, "a1", "b1", "w1")
	secret := strings.TrimSpace(s.must(t, "a1", "token", "create", "screen", "--access", "viewer"))
	if all := s.must(t, "a1", "token", "list"); !strings.Contains(all, "screen  viewer") || strings.Contains(all, secret) {
		t.Errorf("the list: %s", all)
	}
	t.Setenv("GENDAC_TOKEN", secret)
	s.must(t, "a1", "status")
	if status, _, stderr := s.ask(t, "a1", "pause"); status != exitRun || !strings.Contains(stderr, "token screen has viewer access") {
		t.Errorf("an order of a viewer: %d %s", status, stderr)
	}
	t.Setenv("GENDAC_TOKEN", "")
	s.ready(t, "b1") // it has heard of the token
	if said := s.must(t, "b1", "token", "revoke", "screen"); said != "token screen: revoked\n" {
		t.Errorf("revoked: %q", said)
	}
	s.told(t, "a1", "b1 ", "token revoke screen", "ok") // a1 has heard of everything before, too
	t.Setenv("GENDAC_TOKEN", secret)
	if status, _, stderr := s.ask(t, "a1", "status"); status != exitRun || !strings.Contains(stderr, "a token is needed") {
		t.Errorf("after it was revoked: %d %s", status, stderr)
	}
}
