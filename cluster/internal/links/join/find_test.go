package join

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/spec"
)

// version is a specification as the dictionary has it.
func version(t testing.TB, cluster string, number uint64, members ...string) *store.Specification {
	t.Helper()
	parsed := &spec.Spec{Cluster: cluster, Members: map[string]spec.Member{}}
	for _, name := range members {
		parsed.Members[name] = spec.Member{Addr: name + ":7100"}
	}
	if err := parsed.Validate(); err != nil {
		t.Fatal(err)
	}
	s, err := store.NewSpecification(parsed)
	if err != nil {
		t.Fatal(err)
	}
	s.Number = number
	return s
}

// A network answers at addresses. What is not there refuses a connection at once.
type network map[string]func(ctx context.Context) (from string, answer []byte, err error)

func (n network) Ask(ctx context.Context, addr, kind string, _ []byte) (string, []byte, error) {
	if kind != Question {
		panic(kind)
	}
	if answer := n[addr]; answer != nil {
		return answer(ctx)
	}
	return "", nil, fmt.Errorf("%w: %s: connection refused", remoting.ErrNoAnswer, addr)
}

// runs is a member that answers c1 as a real one does.
func runs(name string, s *store.Specification, confirmed bool) func(context.Context) (string, []byte, error) {
	return func(context.Context) (string, []byte, error) { return name, Reply(s, "c1", confirmed), nil }
}

func hangs(ctx context.Context) (string, []byte, error) { <-ctx.Done(); return "", nil, ctx.Err() }

// look is Find of member c1 with a log.
func look(ctx context.Context, n network, change func(*Config)) (s *store.Specification, took time.Duration, log string, err error) {
	var lines bytes.Buffer
	cfg := Config{
		Cluster: "shop", Name: "c1", Within: time.Minute, Asker: n, Addrs: []string{"a1:7100", "b1:7100"},
		Logger: slog.New(slog.NewTextHandler(&lines, nil)),
	}
	if change != nil {
		change(&cfg)
	}
	begun := time.Now()
	s, err = Find(ctx, cfg)
	return s, time.Since(begun), lines.String(), err
}

// TestAConfirmedVersionIsNotWaitedFor: a member that hangs does not hold up a start when another one has confirmed its version.
func TestAConfirmedVersionIsNotWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, took, log, err := look(t.Context(), network{"a1:7100": hangs, "b1:7100": runs("b1", version(t, "shop", 3, "a1", "b1", "c1"), true)}, nil)
		if err != nil || s.Number != 3 || took != 0 || !strings.Contains(log, `msg="asks for the specification" members="[a1:7100 b1:7100]"`) ||
			!strings.Contains(log, "starts with the specification of another member") {
			t.Errorf("%v after %v, %v\n%s", s, took, err, log)
		}
	})
}

// TestAMemberWithoutASpecificationWaitsForOne: it says what it waits for, asks again, and goes on when somebody knows.
func TestAMemberWithoutASpecificationWaitsForOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, begun := network{}, time.Now()
		n["a1:7100"] = func(ctx context.Context) (string, []byte, error) {
			if time.Since(begun) < 15*time.Second {
				return "", nil, fmt.Errorf("%w: a1 is starting", remoting.ErrNoAnswer)
			}
			return runs("a1", version(t, "shop", 0, "a1", "c1"), false)(ctx)
		}
		s, took, log, err := look(t.Context(), n, nil)
		if err != nil || s.Number != 0 || took < 15*time.Second || took > 15*time.Second+longPause {
			t.Errorf("%v after %v, %v", s, took, err)
		}
		if said := strings.Count(log, "waits for a member to send the specification"); said != 2 || !strings.Contains(log, "a1 is starting") {
			t.Errorf("it says %d times what it waits for\n%s", said, log)
		}
	})
}

// TestTheWaitForASpecificationEnds with all that was heard, or as soon as somebody does not want it any more.
func TestTheWaitForASpecificationEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, took, _, err := look(t.Context(), network{"a1:7100": hangs}, func(c *Config) {
			c.List = func(context.Context) ([]member.Member, error) { return nil, errors.New("consul is down") }
		})
		if !errors.Is(err, ErrNoSpecification) || took != time.Minute {
			t.Errorf("after %v: %v", took, err)
		}
		for _, said := range []string{"cluster shop", "member c1", "within 1m0s", "b1:7100: connection refused", "consul is down"} {
			if !strings.Contains(fmt.Sprint(err), said) {
				t.Errorf("%v does not say %q", err, said)
			}
		}
		ctx, cancel := context.WithTimeoutCause(t.Context(), 3*time.Second, errors.New("told to stop"))
		defer cancel()
		if _, took, _, err = look(ctx, network{"a1:7100": hangs}, nil); took != 3*time.Second || err == nil || !strings.Contains(err.Error(), "told to stop") {
			t.Errorf("after %v: %v", took, err)
		}
	})
}

// TestAMemberStartsWithWhatItHasKept if nobody answers: at once if there is nobody, and after one round if somebody hangs. It asks at the
// addresses that it has kept, too, so a later version of others wins.
func TestAMemberStartsWithWhatItHasKept(t *testing.T) {
	file := filepath.Join(t.TempDir(), "specification")
	for _, number := range []uint64{3, 4} { // the second takes the place of the first
		if err := Keep(file, version(t, "shop", number, "a1", "c1", "d1")); err != nil {
			t.Fatal(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		for what, c := range map[string]struct {
			at      network
			version uint64
			took    time.Duration
			says    string
		}{
			"nobody is there":       {network{}, 4, 0, "starts with the specification that it has kept"},
			"one hangs":             {network{"a1:7100": hangs}, 4, askWithin, "deadline exceeded"},
			"an older one":          {network{"d1:7100": runs("d1", version(t, "shop", 2, "c1", "d1"), false)}, 4, 0, "the other members have an older specification"},
			"a later one":           {network{"d1:7100": runs("d1", version(t, "shop", 6, "c1", "d1"), false)}, 6, 0, "member=d1"},
			"of another cluster":    {network{"d1:7100": runs("d1", version(t, "till", 6, "c1", "d1"), true)}, 4, 0, `the specification of cluster \"till\"`},
			"an answer of no sense": {network{"d1:7100": func(context.Context) (string, []byte, error) { return "d1", []byte("{"), nil }}, 4, 0, "not readable"},
		} {
			s, took, log, err := look(t.Context(), c.at, func(cfg *Config) { cfg.Addrs, cfg.File = nil, file })
			if err != nil || s.Number != c.version || took != c.took || !strings.Contains(log, c.says) {
				t.Errorf("%s: %v after %v, %v\n%s", what, s, took, err, log)
			}
		}
	})
}

// TestASpecificationThatCannotBeUsedIsRefused before anything is waited for, and the error says what to do.
func TestASpecificationThatCannotBeUsedIsRefused(t *testing.T) {
	dir := t.TempDir()
	file := func(name string, s *store.Specification, change func([]byte) []byte) func(*Config) {
		path := filepath.Join(dir, name)
		if err := Keep(path, s); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, change(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return func(c *Config) { c.File = path }
	}
	same := func(text []byte) []byte { return text }
	ours := version(t, "shop", 3, "c1")
	foreign := func(context.Context) (string, []byte, error) {
		return "", nil, fmt.Errorf(`%w: this is cluster "till", not "shop"`, remoting.ErrOtherCluster)
	}
	synctest.Test(t, func(t *testing.T) {
		for what, c := range map[string]struct {
			at     network
			change func(*Config)
			want   error
			says   string
		}{
			"a damaged file":            {nil, file("damaged", ours, func(text []byte) []byte { text[20] ^= 1; return text }), disk.ErrCorrupt, "damaged at byte 0: it does not match its checksum; remove this file"},
			"half a file":               {nil, file("half", ours, func(text []byte) []byte { return text[:len(text)/2] }), disk.ErrCorrupt, "remove this file"},
			"a file of another cluster": {nil, file("other", version(t, "till", 3, "c1"), same), ErrRefused, `other has the specification of cluster "till", and this member belongs to "shop"`},
			"nobody to ask":             {nil, func(c *Config) { c.Addrs = nil }, ErrNoSpecification, "give the specification, or the address of a member"},
			"only another cluster":      {network{"a1:7100": foreign, "b1:7100": foreign}, nil, ErrRefused, `this is cluster "till", not "shop"`},
			"a member that is unknown":  {network{"a1:7100": runs("a1", version(t, "shop", 5, "a1"), true)}, nil, ErrNotMember, "a1 uses version 5"},
		} {
			s, took, _, err := look(t.Context(), c.at, c.change)
			if !errors.Is(err, c.want) || took != 0 || !strings.Contains(fmt.Sprint(err), c.says) {
				t.Errorf("%s: %v after %v, %v", what, s, took, err)
			}
		}
	})
}

// FuzzReadReply: no bytes of another member end the process, and what is taken is of this cluster and has this member.
func FuzzReadReply(f *testing.F) {
	f.Add(Reply(version(f, "shop", 3, "c1"), "c1", true))
	f.Add(Reply(version(f, "shop", 3, "a1"), "c1", true))
	f.Add(Reply(version(f, "till", 3, "c1"), "c1", false))
	f.Add([]byte(`{"specification": {"spec": "AA=="}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		o, err := readReply(data, "a1", "shop", "c1")
		if err != nil || o.spec == nil {
			return
		}
		if _, has := o.spec.Spec.Members["c1"]; !has || o.spec.Spec.Cluster != "shop" || o.version != o.spec.Version {
			t.Errorf("%+v was taken", o)
		}
	})
}
