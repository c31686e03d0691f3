//go:build process

package consul

import (
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/consul/api"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/bench/rig/membertest"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/member"
)

const (
	root        = "11111111-1111-1111-1111-111111111111"
	mayAnnounce = `service "demo" { policy = "write" } node_prefix "" { policy = "read" }`
)

// administrator is a client of the agent that may do everything.
func administrator(agent *consultest.Agent) *api.Client {
	return rig.Must(api.NewClient(&api.Config{Address: agent.Addr(), Token: root, HttpClient: http.DefaultClient}))
}

// rights makes a policy and returns a function that changes what it allows.
func rights(t *testing.T, agent *consultest.Agent, rules string) (id string, change func(rules string)) {
	t.Helper()
	policy, _, err := administrator(agent).ACL().PolicyCreate(&api.ACLPolicy{Name: "members", Rules: rules}, nil)
	rig.Check(t, err)
	return policy.ID, func(rules string) {
		t.Helper()
		_, _, err := administrator(agent).ACL().PolicyUpdate(&api.ACLPolicy{ID: policy.ID, Name: policy.Name, Rules: rules}, nil)
		rig.Check(t, err)
	}
}

func token(t *testing.T, agent *consultest.Agent, policy string) (accessor, secret string) {
	t.Helper()
	made, _, err := administrator(agent).ACL().TokenCreate(&api.ACLToken{Policies: []*api.ACLTokenPolicyLink{{ID: policy}}}, nil)
	rig.Check(t, err)
	return made.AccessorID, made.SecretID
}

// latest returns the view that waits to be read, or v.
func latest(s member.Session, v member.View) member.View {
	select {
	case v = <-s.Views():
	default:
	}
	return v
}

// The bound is the grace: formerly all addresses were gone after it.
func TestATokenWhosePolicyIsEmptiedLosesNobody(t *testing.T) {
	agent := consultest.Start(t, consultest.ACLs(root))
	policy, allow := rights(t, agent, mayAnnounce)
	_, secret := token(t, agent, policy)
	// A new policy wakes no blocking query, and one that is under way may answer by the old policy. So the change shows after two waits.
	d := realAgent(agent, "demo", WithTokenFile(rig.Write(t, t.TempDir(), "token", secret, 0o600)), WithGrace(2*time.Second), WithWait(2*time.Second))
	a, b := mustJoin(t, d, a1), mustJoin(t, d, b1)
	membertest.Await(t, a, "both are listed", membertest.Lists(a1, b1))
	membertest.Await(t, b, "both are listed", membertest.Lists(a1, b1))

	unwatch := watchLosses(t, b)
	allow("")
	v := membertest.Await(t, a, "unreachable", unreachable)
	t.Log(v.Err)
	if !strings.Contains(v.Err.Error(), "token") {
		t.Fatalf("want the cause: %v", v.Err)
	}
	time.Sleep(8 * time.Second) // the TTL, several graces
	unwatch()
	if v = latest(a, v); len(v.Members) != 2 || v.Source != member.Unreachable {
		t.Fatalf("members were lost: %v", v)
	}
	t.Log(v.Err)
	allow(mayAnnounce)
	for _, s := range []member.Session{a, b} {
		membertest.Await(t, s, "both pass again", func(v member.View) bool {
			return membertest.Lists(a1, b1)(v) && v.Err == nil && has("a1", member.Passing)(v) && has("b1", member.Passing)(v)
		})
	}
}

func TestATokenThatMayReadButNotWriteLosesNobody(t *testing.T) {
	agent := consultest.Start(t, consultest.ACLs(root))
	policy, allow := rights(t, agent, mayAnnounce)
	_, secret := token(t, agent, policy)
	d := realAgent(agent, "demo", WithTokenFile(rig.Write(t, t.TempDir(), "token", secret, 0o600)), WithGrace(2*time.Second))
	a, _ := mustJoin(t, d, a1), mustJoin(t, d, b1)
	membertest.Await(t, a, "both are listed", membertest.Lists(a1, b1))
	allow(`service "demo" { policy = "read" } node_prefix "" { policy = "read" }`)
	for _, id := range []string{"demo:a1", "demo:b1"} {
		rig.Check(t, administrator(agent).Agent().ServiceDeregister(id))
		// An older agent tells the catalogue with the service's own token, which may no longer write.
		_, err := administrator(agent).Catalog().Deregister(&api.CatalogDeregistration{Node: "consultest", ServiceID: id}, nil)
		rig.Check(t, err)
	}
	v := membertest.Await(t, a, "unreachable", unreachable)
	t.Log(v.Err)
	time.Sleep(5 * time.Second)
	if v = latest(a, v); len(v.Members) != 2 || !strings.Contains(v.Err.Error(), "403") {
		t.Fatalf("want both members and the refusal: %v", v)
	}
	allow(mayAnnounce)
	membertest.Await(t, a, "both are listed again", membertest.Lists(a1, b1))
}

func TestJoinNamesWhatTheTokenLacks(t *testing.T) {
	agent := consultest.Start(t, consultest.ACLs(root))
	policy, _ := rights(t, agent, `service "demo" { policy = "read" } node_prefix "" { policy = "read" }`)
	_, secret := token(t, agent, policy)
	for name, opts := range map[string][]Option{
		"no token":      nil,
		"an unknown":    {WithTokenFile(rig.Write(t, t.TempDir(), "token", "22222222-2222-2222-2222-222222222222", 0o600))},
		"may not write": {WithTokenFile(rig.Write(t, t.TempDir(), "token", secret, 0o600))},
	} {
		_, err := realAgent(agent, "demo", opts...).Join(t.Context(), a1)
		var refusal *AnswerError
		if !errors.As(err, &refusal) || refusal.Status != http.StatusForbidden || !strings.Contains(err.Error(), "give the token") {
			t.Errorf("%s: %v, want the agent's 403 and what to do", name, err)
		}
		t.Log(err)
	}
}

func TestATokenIsReplacedWhileAMemberRuns(t *testing.T) {
	agent := consultest.Start(t, consultest.ACLs(root))
	policy, _ := rights(t, agent, mayAnnounce)
	accessor, secret := token(t, agent, policy)
	path := rig.Write(t, t.TempDir(), "token", secret, 0o600)
	a := mustJoin(t, realAgent(agent, "demo", WithTokenFile(path)), a1)
	membertest.Await(t, a, "listed", has("a1", member.Passing))
	_, err := administrator(agent).ACL().TokenDelete(accessor, nil)
	rig.Check(t, err)
	v := membertest.Await(t, a, "the old token is refused", func(v member.View) bool { return v.Err != nil })
	t.Log(v.Err)
	_, secret = token(t, agent, policy)
	if err := os.WriteFile(path, []byte(secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	membertest.Await(t, a, "well again", func(v member.View) bool { return v.Err == nil && membertest.Lists(a1)(v) })
}

func TestADatacenterOrNamespaceThatIsNotThereIsNamed(t *testing.T) {
	agent := consultest.Start(t)
	for want, opt := range map[string]Option{"datacenter": WithDatacenter("elsewhere"), "amespace": WithNamespace("elsewhere")} {
		_, err := realAgent(agent, "demo", opt).Join(t.Context(), a1)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want the agent's word about the %s", err, want)
		}
		t.Log(err)
	}
	mustJoin(t, realAgent(agent, "demo", WithDatacenter("dc1")), a1)
}

// A real catalogue takes names and ids that differ in case only for one.
func TestClustersWhoseNamesDifferInCaseDoNotMeet(t *testing.T) {
	agent := consultest.Start(t)
	small, capital := mustJoin(t, realAgent(agent, "demo"), a1), mustJoin(t, realAgent(agent, "Demo"), member.Member{Name: "a1", Addr: b1.Addr, Incarnation: 9})
	membertest.Await(t, small, "only our own", func(v member.View) bool { return has("a1", member.Passing)(v) && membertest.Lists(a1)(v) })
	membertest.Await(t, capital, "only its own", func(v member.View) bool { return has("a1", member.Passing)(v) && v.Members[0].Addr == b1.Addr })
	time.Sleep(2 * time.Second) // two heartbeats, in which each would notice that its registration is gone
	if n := passing(t, agent, "demo"); n != 2 {
		t.Fatalf("%d registrations, want both", n)
	}
}

func TestAnAgentThatWantsCertificates(t *testing.T) {
	authority, other := keyringtest.New(t), keyringtest.New(t)
	server := authority.Issue(t, "agent.example", func(c *x509.Certificate) { c.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)} })
	client := authority.Issue(t, "member")
	agent := consultest.Start(t, consultest.HTTPS(authority.File, server.CertFile, server.KeyFile))
	quiet := realAgent(agent, "demo").(config).logger
	on := func(t TLS) member.Discovery {
		return Discovery("https://"+agent.HTTPS(), WithCluster("demo"), WithLogger(quiet), WithTLS(t))
	}
	own := TLS{CAFile: authority.File, CertFile: client.CertFile, KeyFile: client.KeyFile}
	a := mustJoin(t, on(own), a1)
	membertest.Await(t, a, "listed", membertest.Lists(a1))
	for want, with := range map[string]TLS{
		"certificate required|bad certificate": {CAFile: authority.File}, // the alert depends on the Go that built the agent
		"unknown authority":                    {CAFile: other.File, CertFile: client.CertFile, KeyFile: client.KeyFile},
		"elsewhere":                            {CAFile: authority.File, CertFile: client.CertFile, KeyFile: client.KeyFile, ServerName: "elsewhere"},
	} {
		_, err := on(with).Join(t.Context(), b1)
		if err == nil || !regexp.MustCompile(want).MatchString(err.Error()) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%v, want one line that says %q", err, want)
		}
		t.Log(err)
	}
	own.ServerName = "agent.example"
	mustJoin(t, on(own), b1)
}

// The status and the text of these refusals depend on the release, and on whether the agent has ACLs.
func TestWhatAnAgentHasLostIsRecognised(t *testing.T) {
	for name, opts := range map[string][]consultest.Option{"open": nil, "with ACLs": {consultest.ACLs(root)}} {
		d := realAgent(consultest.Start(t, opts...), "demo", WithTokenFile(rig.Write(t, t.TempDir(), "token", root, 0o600)))
		a, err := dial(d.(config), a1)
		rig.Check(t, err)
		if err := a.client.Agent().UpdateTTL("lost", "", api.HealthPassing); !unknownCheck(err) {
			t.Errorf("%s: the refresh of a lost check: %v", name, err)
		}
		if err := (&agentCatalogue{agent: a}).deregister(t.Context(), "lost"); err != nil {
			t.Errorf("%s: the removal of a lost service: %v", name, err)
		}
	}
}
