//go:build process

package browser

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

const shopSpec = `cluster: shop
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {addr: %q}, b1: {addr: %q}, c1: {addr: %q}}
applications: {till: {command: [sleep, "1000"]}, mail: {command: [sleep, "1000"]}}
groups:
  - {name: pair, members: [a1, b1], pair: {active: [till]}}
  - {name: mail, on: [c1], run: [mail]}
`

// A shop is three members as the command runs them. The browser reaches c1 by "gendac ui", over TLS and with a token.
type shop struct {
	*browser
	program string
	dir     string
	members map[string]*rig.Process
	owner   admin.Client // of c1
}

func startShop(t *testing.T) *shop {
	s := &shop{browser: newBrowser(t), dir: t.TempDir(), members: map[string]*rig.Process{}, owner: admin.Client{Addr: rig.Addr(t), By: "bob"}}
	s.program = rig.Must(rig.Build("../..", "./cluster/cmd/gendac"))
	file := rig.Write(t, s.dir, "shop.yaml", fmt.Sprintf(shopSpec, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600)
	certificate, key := selfSigned(t, s.dir)
	_, port, err := net.SplitHostPort(rig.Addr(t))
	rig.Check(t, err)
	for name, flags := range map[string][]string{
		"a1": {"--admin", rig.Addr(t)}, "b1": {"--admin", rig.Addr(t)},
		"c1": {"--admin", s.owner.Addr + ",0.0.0.0:" + port, "--admin-cert", certificate, "--admin-key", key, "--admin-ca", certificate},
	} {
		s.members[name] = rig.Start(t, exec.Command(s.program, slices.Concat([]string{"node", "--name", name, "-f", file, "--data", t.TempDir()}, flags)...))
	}
	var token string
	rig.Patience{Within: patience, Every: 50 * time.Millisecond}.Succeeds(t, "a token", func() (err error) {
		if _, err = s.owner.Status(t.Context()); err == nil {
			s.run("ready", "--wait", "1m")
			token, err = s.owner.CreateToken(t.Context(), "ann", admin.Admin, time.Hour)
		}
		return err
	})
	ui := exec.Command(s.program, "ui", "--admin", "https://127.0.0.1:"+port)
	ui.Env = append(ui.Environ(), "GENDAC_TOKEN="+token, "GENDAC_ADMIN_CA="+certificate)
	s.enter(strings.TrimSpace(rig.Talk(t, ui).Line(patience)))
	return s
}

func selfSigned(t *testing.T, dir string) (certificateFile, keyFile string) {
	public, private, err := ed25519.GenerateKey(nil)
	rig.Check(t, err)
	own := &x509.Certificate{
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0), IsCA: true, BasicConstraintsValid: true,
		DNSNames: []string{"c1"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	own.Subject.CommonName = "c1"
	write := func(name, kind string, der []byte) string {
		return rig.Write(t, dir, name, string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})), 0o600)
	}
	return write("c1.crt", "CERTIFICATE", rig.Must(x509.CreateCertificate(rand.Reader, own, own, public, private))),
		write("c1.key", "PRIVATE KEY", rig.Must(x509.MarshalPKCS8PrivateKey(private)))
}

// run returns all that a colleague's command prints, whether it succeeds or not.
func (s *shop) run(args ...string) string {
	out, _ := exec.Command(s.program, append(args, "--admin", s.owner.Addr)...).CombinedOutput()
	return string(out)
}

// prints runs a command until it prints a pattern, and returns the pattern's last group.
func (s *shop) prints(pattern string, args ...string) string {
	s.t.Helper()
	var found []string
	rig.Patience{Within: patience / 3, Every: 200 * time.Millisecond}.Await(s.t, fmt.Sprint(args, " prints ", pattern), func() (any, bool) {
		out := s.run(args...)
		found = regexp.MustCompile(pattern).FindStringSubmatch(out)
		return out, found != nil
	})
	return found[len(found)-1]
}

func (s *shop) wishCount() int { return len(rig.Must(s.owner.Controls().Wishes(s.t.Context()))) }

func (s *shop) edit(from, to string) {
	eval[string](s.browser, fmt.Sprintf("document.querySelector('#spec').value = document.querySelector('#spec').value.replace(%s, %q)", from, to))
}

// TestThePageTellsTheTruth is one story: each step begins where the former one has ended.
//
//check:release it takes half a minute in a browser; the simulator and the tests of package page hold its rules
func TestThePageTellsTheTruth(t *testing.T) {
	s := startShop(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"over TLS with a token", s.healthy},
		{"a double click switches once", s.doubleClick},
		{"a form from before a colleague's switchover is refused", s.staleForm},
		{"only a text that was previewed is applied", s.edits},
		{"forecasts name kills, stops and refusals", s.forecasts},
		{"a lost majority is an outage", s.lostMajority},
		{"trouble is not green", s.trouble},
		{"a revoked token is explained", s.revoked},
	} {
		if !t.Run(step.name, func(t *testing.T) { s.t = t; step.run(t) }) {
			return
		}
	}
}

func (s *shop) healthy(t *testing.T) {
	s.sees("hgroup", "token ann (admin)")
	s.sees("#unit-pair", "a1 activeb1 standby")
	s.sees("#doctor", "nothing needs an operator.")
	s.sees("#terms", "A member that elects the leader")
	s.prints("the loss of c1 would stop mail, which no other member may run", "doctor")
	s.look(375, "dark")
	if !eval[bool](s.browser, `document.querySelector("#units").offsetTop < document.querySelector("#alarms").offsetTop`) {
		t.Error("on a phone, a notice comes before who is active")
	}
	s.look(1200, "light")
}

func (s *shop) doubleClick(t *testing.T) {
	s.open("act?do=switchover&unit=pair")
	s.sees("#forecast", "pair moves from a1 to b1")
	s.do(chromedp.SendKeys("[name=reason]", "new kernel"))
	// The first click is a post whose answer the browser drops. The second may come before or after the pair has moved.
	const post = `fetch("act", {method: "POST", body: new URLSearchParams(new FormData(document.forms[0]))}).then(r => r.ok)`
	if !eval[bool](s.browser, "Promise.all(["+post+","+post+"]).then(all => all.every(ok => ok))") {
		t.Error("one of two posts at once has failed")
	}
	s.prints(`move pair b1 +done`, "wishes", "--all")
	s.do(chromedp.Click("#confirm"))
	s.sees("#wishes", "done move pair b1")
	s.sees("#unit-pair", "a1 standbyb1 active")
	if n := s.wishCount(); n != 1 {
		t.Errorf("there are %d wishes", n)
	}
}

func (s *shop) staleForm(t *testing.T) {
	s.open("act?do=switchover&unit=pair")
	s.sees("#forecast", "pair moves from b1 to a1")
	basis := s.prints(`--expect (\S+)`, "switchover", "pair", "--dry-run")
	for range 2 {
		s.prints(`wish 2: move pair a1: done`, "switchover", "pair", "--expect", basis)
	}
	s.prints("has changed since the forecast", "switchover", "pair", "--expect", basis, "--reason", "another")
	s.do(chromedp.SendKeys("[name=reason]", "late\r"))
	s.sees("[role=alert]", `has asked for "move pair a1" meanwhile`)
	s.sees("#forecast", "pair moves from a1 to b1")
	if n := s.wishCount(); n != 2 {
		t.Errorf("there are %d wishes", n)
	}
	s.examine("stale")
}

func (s *shop) edits(*testing.T) {
	s.open("plan")
	s.edit("/^/", "max_lost: 1\n")
	s.do(chromedp.Click("#foresee"))
	s.sees("#changes", "max_lost")
	s.edit(`"max_lost: 1"`, "max_lost: 2")
	s.do(chromedp.SendKeys("[name=reason]", "calm\r"))
	s.sees("[role=alert]", "you have edited the text after its preview")
	s.sees("#changes li", "2")

	theirs := rig.Write(s.t, s.dir, "theirs.yaml", rig.Read(s.t, s.dir, "shop.yaml")+"move_budget: 5\n", 0o600)
	s.prints("version 2.* is carried out", "apply", "-f", theirs)
	s.do(chromedp.Click("[name=apply]"))
	s.sees("[role=alert]", "version 2 came after your preview")
	s.sees("#theirs", "move_budget")
	s.examine("conflict")
	s.edit("/^/", "move_budget: 5\n")
	s.do(chromedp.Click("#foresee"))
	s.sees("#changes ul:not(:has(li + li + li))", "max_lost") // and resume_below, which follows it
	s.do(chromedp.Click("[name=apply]"))
	s.sees("h1", "History")
	s.prints(`move_budget: .5.\nmax_lost: 2`, "spec", "show")
}

func (s *shop) forecasts(t *testing.T) {
	s.prints(`pair +a1 +b1 +failover +0s .*its guard has confirmed`, "plan", "--if", "kill a1")
	s.open("plan?kill=a1")
	s.sees("#forecast", "pair moves from a1 to b1 at once")
	s.edit(`"name: pair"`, "name: couple")
	s.do(chromedp.Click("[name=kill][value=a1]"), chromedp.Click("#foresee"))
	s.sees("#forecast .bad", "pair stops.")

	s.prints("done", "block", "b1")
	s.open("act?do=move&unit=pair&member=b1")
	s.sees("#forecast .bad", "move pair b1 is refused, because b1 is blocked")
	if eval[bool](s.browser, `!!document.querySelector("#confirm")`) {
		t.Error("the page offers what would be refused")
	}
	s.prints("refused", "move", "pair", "b1")
	s.prints(`move pair b1 +refused: unfit`, "audit")
	s.open("audit")
	s.sees("td .bad", "refused: unfit")
}

func (s *shop) lostMajority(t *testing.T) {
	const pause = 5 * time.Second
	s.open("overview")
	s.members["a1"].Pause()
	s.members["b1"].Pause()
	time.Sleep(pause) // it is the length of the outage
	s.members["a1"].Resume()
	s.members["b1"].Resume()
	s.prints(`no majority +- `, "history")
	outage := s.prints(`(\S+) +\S+ +no leader had a majority`, "history", "pair")
	if lasted := rig.Must(time.ParseDuration(outage)); lasted < pause {
		t.Errorf("the history has %v of a pause of %v", lasted, pause)
	}
	s.sees("#summary", "no leader had a majority")
}

func (s *shop) trouble(t *testing.T) {
	s.prints("done", "halt", "mail")
	s.sees("#member-b1 h2 .warn", "blocked")
	s.sees("#unit-mail .warn", "halted")
	s.sees("#wishes .warn", "in force")
	s.prints(`(?s)b1 +\S+ +up +\w+,blocked.*mail .* idle \(halted\)`, "status")
	s.prints(`halt mail +in force`, "wishes")
	s.open("history?unit=pear")
	s.sees("[role=alert]", "unknown group")

	s.members["b1"].Kill()
	s.prints(`b1 +\S+ +dead`, "status")
	s.open("overview")
	s.sees("#doctor", s.prints(`gendac: doctor: (.*an operator)`, "doctor"))
	for view, text := range map[string]string{
		"overview": "2 of 3 voters", "unit?name=mail": "halted", "member?name=b1": "does not answer", "plan?down=a1": "Everything stops", "history": "no majority",
	} {
		s.open(view)
		s.sees("#live, #forecast", text)
		name, _, _ := strings.Cut(view, "?")
		s.examine("troubled-" + name)
	}
	s.open("history")
	times := eval[[]string](s.browser, `[...document.querySelectorAll("td .nowrap")].map(e => e.textContent).reverse()`)
	at := func(text string) time.Time { return rig.Must(time.Parse("Jan 2 15:04:05.000", text)) }
	if len(times) < 20 || !slices.IsSortedFunc(times, func(a, b string) int { return at(a).Compare(at(b)) }) {
		t.Errorf("the history is not newest first: %q", times)
	}
}

func (s *shop) revoked(t *testing.T) {
	s.sees("#connection", "live")
	rig.Check(t, s.owner.RevokeToken(t.Context(), "ann"))
	s.sees("main", "revoked")
	s.sees("main", "Ask an admin for a new token")
	s.shoot("../results/page/revoked.png")
}
