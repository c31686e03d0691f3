package remoting

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
)

func asker(t *testing.T, cfg Config) *Asker {
	t.Helper()
	a, err := NewAsker(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func patiently(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

// TestAMemberAnswersWhoHasNoLink also with more than one message may have, and says who it is. The question makes no link and takes no
// name.
func TestAMemberAnswersWhoHasNoLink(t *testing.T) {
	a := startNode(t, Config{Name: "a"})
	long := bytes.Repeat([]byte("long"), 100<<10)
	a.Answer("length", func(_ context.Context, from string, _ []byte) ([]byte, error) { return append(long, from...), nil })
	a.Answer("nothing", func(context.Context, string, []byte) ([]byte, error) { return nil, nil })
	a.Open()
	from, answer, err := asker(t, Config{Name: "new", Cluster: "test"}).Ask(patiently(t), a.Addr(), "length", nil)
	if err != nil || from != "a" || !bytes.Equal(answer, append(long, "new"...)) {
		t.Errorf("%d bytes of %q, %v", len(answer), from, err)
	}
	if from, answer, err = asker(t, Config{Name: "new", Cluster: "test"}).Ask(patiently(t), a.Addr(), "nothing", nil); err != nil || from != "a" || len(answer) > 0 {
		t.Errorf("%q of %q, %v", answer, from, err)
	}
	if notes := a.notes(); len(notes) > 0 {
		t.Errorf("a question has made a link: %q", notes)
	}
}

// TestAQuestionThatNothingAnswers fails with an error that says why, and names the address.
func TestAQuestionThatNothingAnswers(t *testing.T) {
	a := startNode(t, Config{Name: "a"})
	a.Answer("broken", func(context.Context, string, []byte) ([]byte, error) { panic("broken") })
	a.Answer("unable", func(context.Context, string, []byte) ([]byte, error) { return nil, errors.New("not today") })
	a.Answer("large", func(context.Context, string, []byte) ([]byte, error) { return make([]byte, MaxAnswer+1), nil })
	a.Open()
	free := rig.Addr(t)
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		ctx                       context.Context
		addr, cluster, kind, says string
		want                      error
	}{
		{patiently(t), a.Addr(), "shop", "unable", `this is cluster "test", not "shop"`, ErrOtherCluster},
		{patiently(t), a.Addr(), "test", "unable", "not today", ErrNoAnswer},
		{patiently(t), a.Addr(), "test", "broken", "the answer failed", ErrNoAnswer},
		{patiently(t), a.Addr(), "test", "large", "more than 8388608 bytes", ErrNoAnswer},
		{patiently(t), a.Addr(), strings.Repeat("x", maxWord), "unable", "malformed", ErrNoAnswer},
		{patiently(t), a.Addr(), "test", "other", `this version does not answer "other"`, ErrNoAnswer},
		{patiently(t), free, "test", "unable", free + ": connect: connection refused", ErrNoAnswer},
		{over, a.Addr(), "test", "unable", "canceled", ErrNoAnswer},
	} {
		_, _, err := asker(t, Config{Name: "new", Cluster: c.cluster}).Ask(c.ctx, c.addr, c.kind, nil)
		if !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.says) || !strings.Contains(err.Error(), c.addr) {
			t.Errorf("%s: %v", c.kind, err)
		}
	}
}

// TestAQuestionIsAsTrustworthyAsItsCertificate: with TLS, who asks has to be the member that it says, and so has who answers.
func TestAQuestionIsAsTrustworthyAsItsCertificate(t *testing.T) {
	ca := keyringtest.New(t)
	a := startNode(t, Config{Name: "a", TLS: ca.Issue(t, "a")})
	a.Answer("who", func(_ context.Context, from string, _ []byte) ([]byte, error) { return []byte(from), nil })
	a.Open()
	liar := asker(t, Config{Name: "new", Cluster: "test", TLS: ca.Issue(t, "new")})
	liar.cfg.Name = "other" // which NewAsker refuses
	for what, c := range map[string]struct {
		asks *Asker
		want error
	}{
		"its own certificate":    {asker(t, Config{Name: "new", Cluster: "test", TLS: ca.Issue(t, "new")}), nil},
		"no certificate":         {asker(t, Config{Name: "new", Cluster: "test"}), keyring.ErrUntrusted},
		"of another authority":   {asker(t, Config{Name: "new", Cluster: "test", TLS: keyringtest.New(t).Issue(t, "new")}), ErrNoAnswer},
		"that of another member": {liar, ErrForbidden},
	} {
		_, answer, err := c.asks.Ask(patiently(t), a.Addr(), "who", nil)
		if !errors.Is(err, c.want) || err == nil && string(answer) != "new" {
			t.Errorf("%s: %q, %v", what, answer, err)
		}
	}

	a.cfg.Name = "b" // for which its certificate does not speak; no link reads it
	if _, _, err := asker(t, Config{Name: "new", Cluster: "test", TLS: ca.Issue(t, "new")}).Ask(patiently(t), a.Addr(), "who", nil); !errors.Is(err, ErrForbidden) {
		t.Errorf("whoever answers is believed: %v", err)
	}
	a.cfg.Name = "a"
}

// TestQuestionsAreAnsweredInBoundedNumbers: one more than the bound is turned away, and not kept waiting.
func TestQuestionsAreAnsweredInBoundedNumbers(t *testing.T) {
	a := startNode(t, Config{Name: "a"})
	begun, finish := make(chan struct{}), make(chan struct{})
	a.Answer("slow", func(context.Context, string, []byte) ([]byte, error) { begun <- struct{}{}; <-finish; return nil, nil })
	a.Open()
	ended, asks, ctx := make(chan error, maxQuestions), asker(t, Config{Name: "new", Cluster: "test"}), patiently(t)
	for range maxQuestions {
		go func() {
			_, _, err := asks.Ask(ctx, a.Addr(), "slow", nil)
			ended <- err
		}()
		select {
		case <-begun:
		case <-time.After(patience):
			t.Fatal("a question within the bound is not answered")
		}
	}
	if _, _, err := asks.Ask(ctx, a.Addr(), "slow", nil); err == nil || !strings.Contains(err.Error(), "too many questions") {
		t.Errorf("one more: %v", err)
	}
	close(finish)
	for range maxQuestions {
		if err := <-ended; err != nil {
			t.Error(fmt.Errorf("within the bound: %w", err))
		}
	}
}
