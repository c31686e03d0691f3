package adminserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
)

// fakeRaft is a backend with groups that elect a leader. It keeps what it was asked.
type fakeRaft struct {
	*desk
	groups  []admin.RaftGroup
	transit admin.Transfer
	err     error
	asked   []string
	waits   time.Duration // of the latest transfer
}

func (f *fakeRaft) RaftGroups(context.Context) []admin.RaftGroup { return f.groups }

func (f *fakeRaft) RaftGroup(_ context.Context, name string) (admin.RaftGroup, error) {
	f.asked = append(f.asked, name)
	for _, g := range f.groups {
		if g.Name == name {
			return g, nil
		}
	}
	return admin.RaftGroup{}, fmt.Errorf("%w: %q", admin.ErrGroupNotOpen, name)
}

func (f *fakeRaft) TransferLeadership(ctx context.Context, group, to string) (admin.Transfer, error) {
	f.asked = append(f.asked, group, to)
	deadline, _ := ctx.Deadline()
	f.waits = time.Until(deadline)
	return f.transit, f.err
}

func TestGroupsArriveAsTheyWere(t *testing.T) {
	want := whole[admin.RaftGroup]()
	c := serve(t, &fakeRaft{desk: &desk{}, groups: []admin.RaftGroup{want, {Name: "plain\xff"}}})
	got, err := c.RaftGroup(t.Context(), want.Name)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
	all, err := c.RaftGroups(t.Context())
	plain := admin.RaftGroup{Name: "plain\ufffd", Members: []admin.RaftMember{}, Problems: []string{}}
	if err != nil || !reflect.DeepEqual(all, []admin.RaftGroup{want, plain}) {
		t.Errorf("all: %+v, %v", all, err)
	}
	if _, err := c.RaftGroup(t.Context(), "none"); !errors.Is(err, admin.ErrGroupNotOpen) || !strings.Contains(err.Error(), `"none"`) {
		t.Errorf("none: %v", err)
	}
}

func TestWhatIsNotKnownOfAMemberIsAbsent(t *testing.T) {
	f := &fakeRaft{desk: &desk{}, groups: []admin.RaftGroup{{Name: "g", Members: []admin.RaftMember{{Name: "b1", Voter: true}}}}}
	_, body := request(t, f, "POST", "/gendac.admin.v1.Raft/Group", `{"name":"g"}`)
	if strings.Contains(body, "heard") || strings.Contains(body, "null") {
		t.Errorf("got %s", body)
	}
}

func TestATransferIsAskedForAndItsOutcomeTold(t *testing.T) {
	f := &fakeRaft{desk: &desk{}, transit: admin.Transfer{Group: "orders", From: "a1", Leader: "b1", Term: 3}}
	c := serve(t, f)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
	defer cancel()
	got, err := c.TransferLeadership(ctx, "orders", "b1")
	if err != nil || got != f.transit || strings.Join(f.asked, " ") != "orders b1" {
		t.Errorf("got %+v, %v; it was asked %q", got, err, f.asked)
	}
	if f.waits > 4*time.Second {
		t.Errorf("the member waits %v, longer than whoever asked", f.waits)
	}
	for _, name := range []string{"", strings.Repeat("x", 257)} {
		if _, err := c.TransferLeadership(ctx, name, "b1"); !errors.Is(err, admin.ErrBadRequest) {
			t.Errorf("group %.3q: %v", name, err)
		}
		if _, err := c.TransferLeadership(ctx, "orders", name); !errors.Is(err, admin.ErrBadRequest) {
			t.Errorf("member %.3q: %v", name, err)
		}
		if _, err := c.RaftGroup(ctx, name); !errors.Is(err, admin.ErrBadRequest) {
			t.Errorf("show %.3q: %v", name, err)
		}
	}
}

// TestATransferThatFailedSaysWhetherAnythingChanged: what does not say so itself is uncertain, above all what ended while it
// was under way.
func TestATransferThatFailedSaysWhetherAnythingChanged(t *testing.T) {
	f := &fakeRaft{desk: &desk{}, transit: admin.Transfer{Leader: "b1"}}
	c := serve(t, f)
	for _, e := range []struct{ err, want error }{
		{genleader.ErrUnknownMember, admin.ErrUnknownMember},
		{genleader.ErrNotVoter, admin.ErrNotVoter},
		{genleader.ErrWitness, admin.ErrWitness},
		{genleader.ErrNotReady, admin.ErrMemberNotReady},
		{genleader.ErrOverloaded, admin.ErrOverloaded},
		{fmt.Errorf("%w (%w)", genleader.ErrNotAsked, context.Canceled), admin.ErrTimeout},
		{fmt.Errorf("%w (%w)", genleader.ErrNoLeader, context.DeadlineExceeded), admin.ErrNoLeader},
		{fmt.Errorf("%w (%w)", genleader.ErrNotTransferred, context.DeadlineExceeded), admin.ErrUncertain},
		{genleader.ErrNotTransferred, admin.ErrUncertain},
		{genleader.ErrStopped, admin.ErrUncertain},
		{errors.New("something new"), admin.ErrUncertain},
		{admin.ErrUncertain, admin.ErrUncertain},
		{admin.ErrGroupNotOpen, admin.ErrGroupNotOpen},
		{admin.ErrStopping, admin.ErrStopping},
	} {
		f.err = fmt.Errorf("group %q: %w", "orders", e.err)
		_, err := c.TransferLeadership(t.Context(), "orders", "b1")
		if !errors.Is(err, e.want) || !strings.Contains(err.Error(), f.err.Error()) {
			t.Errorf("%v is answered with %v, want %v and its words", f.err, err, e.want)
		}
		if e.want != admin.ErrUncertain && errors.Is(err, admin.ErrUncertain) {
			t.Errorf("%v is called uncertain: %v", f.err, err)
		}
	}
}

func TestATransferWhoseAnswerSaysNothingIsUncertain(t *testing.T) {
	for name, answered := range map[string]http.HandlerFunc{
		"another program": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hello") },
		"nobody leads":    func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Type", "application/proto") },
	} {
		s := httptest.NewServer(answered)
		c := admin.Client{Addr: s.Listener.Addr().String()}
		if _, err := c.TransferLeadership(t.Context(), "orders", "b1"); !errors.Is(err, admin.ErrUncertain) || !errors.Is(err, admin.ErrBadReply) {
			t.Errorf("%s: transfer: %v", name, err)
		}
		s.Close()
	}
}
