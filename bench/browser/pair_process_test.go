//go:build process

package browser

import (
	"flag"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/gendac/gendac/bench/rig"
)

var readme = flag.Bool("readme", false, "write the screenshot of the manual")

// A pair is "go run ./examples/pair -ui" with two browsers.
type pair struct {
	*rig.Process
	one, two *browser
}

func startPair(t *testing.T) *pair {
	p := &pair{one: newBrowser(t), two: newBrowser(t)}
	program, err := rig.Build("../..", "./examples/pair")
	rig.Check(t, err)
	p.Process = rig.Talk(t, exec.Command(program, "-ui"))
	t.Cleanup(func() {
		p.Resume()
		p.Signal(syscall.SIGINT)
		rig.Check(t, p.Wait())
	})
	return p
}

// link is the next one that the program prints.
func (p *pair) link(t *testing.T) string {
	for line := range p.Lines(patience) {
		if link := regexp.MustCompile(`http://\S+`).FindString(line); link != "" {
			return link
		}
	}
	t.Fatal("no link")
	return ""
}

// TestAPairOnThePage is one story: each step begins where the former one has ended.
func TestAPairOnThePage(t *testing.T) {
	p := startPair(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"a link works once", p.links},
		{"two browsers see a failover without a reload", p.failover},
		{"a switchover by keyboard", p.switchover},
		{"what if, without JavaScript", p.whatIf},
		{"axe finds nothing in any view", p.views},
		{"a lost connection is shown and repaired", p.lostConnection},
	} {
		if !t.Run(step.name, func(t *testing.T) { p.one.t, p.two.t = t, t; step.run(t) }) {
			return
		}
	}
}

func (p *pair) links(t *testing.T) {
	link := p.link(t)
	p.one.enter(link)
	for _, stolen := range []string{link, p.one.base} {
		p.two.do(chromedp.Navigate(stolen))
		p.two.sees("body", "Each link works once")
	}
	p.two.enter(p.link(t))
}

func (p *pair) failover(t *testing.T) {
	p.one.sees("#unit-pair", "a1 activeb1 standby")
	p.one.sees("#member-a1", "pair moves from a1 to b1 after")
	p.one.sees("#connection", "live")
	p.one.tabTo("#member-b1 a")
	p.two.open("unit?name=pair")
	p.two.sees("#connection", "live")
	killed := time.Now()
	fmt.Fprintln(p.In)
	p.one.sees("#unit-pair", "b1 active")
	t.Logf("the page showed the new active %v after the key", time.Since(killed))
	if time.Since(killed) > 10*time.Second {
		t.Error("only the regular load has shown it")
	}
	p.one.sees("#summary", "pair: failover from a1")
	p.one.sees("#alarms", "redundancy-lost")
	p.one.sees("#member-b1", "Everything stops")
	p.two.sees("#stages", "wait until a1 cannot act")
	p.two.sees(".phases #phase-running.now", "running")
	if !p.one.focuses("#member-b1 a") {
		t.Error("the update has taken the focus")
	}
	p.one.sees("#doctor", "need an operator")
	p.one.examine("failover")
	fmt.Fprintln(p.In)
	p.one.sees("#unit-pair", "a1 standby")
	p.one.sees("#member-b1", "pair moves from b1 to a1")
	if p.one.open("overview"); *readme {
		p.one.sees("#connection", "live")
		p.one.shoot("../../docs/operate/page.png")
	}
}

func (p *pair) switchover(*testing.T) {
	b := p.one
	b.tabTo("a[href*=switchover]")
	b.press("\r")
	b.sees("pre", "gendac switchover pair --reason")
	b.sees("#forecast", "pair moves from b1 to a1")
	b.examine("order")
	b.tabTo("[name=reason]")
	b.press("new kernel\r")
	b.sees("#unit-pair", "a1 activeb1 standby")
	b.sees("#wishes", "done")
	p.two.sees("#stages", "b1stop, and hand over")
}

func (p *pair) whatIf(t *testing.T) {
	b := p.two
	_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	rig.Check(t, err)
	b.open("plan")
	b.do(chromedp.Click("[name=down][value=a1]"), chromedp.Click("#foresee"))
	b.sees("#forecast", "pair moves from a1 to b1 after")
	b.sees("#forecast", "gendac plan --if 'down a1'")
	if eval[bool](b, `!!document.querySelector("#changes")`) {
		t.Error("the specification has changed on its way through the form")
	}
	b.do(chromedp.Click("[name=kill][value=w1]"), chromedp.Click("#foresee"))
	b.sees("#forecast", "Everything stops without a majority: 1 of 3 voters")
}

func (p *pair) views(t *testing.T) {
	for view, text := range map[string]string{
		"overview": "3 of 3 voters", "unit?name=pair": "takeover from b1", "member?name=a1": "in the last minute", "plan?down=a1": "redundancy-lost",
		"history": "failover from a1", "audit": "new kernel", "dictionary?prefix=gendac/": "gendac/order/pair",
		"actors?member=a1": "1 instances have controllers", "logs?member=b1": "state kept",
	} {
		p.one.open(view)
		p.one.sees("main", text)
		name, _, _ := strings.Cut(view, "?")
		p.one.examine(name)
	}
	if len(eval[[]string](p.one, `document.querySelector("img").removeAttribute("alt");`+findings)) == 0 {
		t.Error("axe does not find a picture without a text")
	}
}

// lostConnection stops the relay, so that the connection is silent and stays open.
func (p *pair) lostConnection(*testing.T) {
	p.one.open("overview")
	p.one.sees("#connection", "live")
	p.Pause()
	p.one.sees("#connection", "Connection lost")
	p.one.look(1200, "dark")
	p.one.shoot("../results/page/lost-dark.png")
	fmt.Fprintln(p.In)
	p.Resume()
	p.one.sees("#connection", "live")
	p.one.sees("#unit-pair", "b1 active")
}
