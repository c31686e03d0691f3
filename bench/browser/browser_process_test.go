//go:build process

package browser

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/gendac/gendac/bench/rig"
)

const patience = time.Minute

// A browser is a Chromium with a profile of its own.
type browser struct {
	t    testing.TB
	ctx  context.Context
	base string // of the page
}

func newBrowser(t testing.TB) *browser {
	path := rig.Tool(t, "chromium", "chromium")
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.DisableGPU, chromedp.WSURLReadTimeout(patience),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("no-sandbox", os.Geteuid() == 0),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))
	ctx, end := context.WithTimeout(context.Background(), 8*patience)
	ctx, kill := chromedp.NewExecAllocator(ctx, options...)
	ctx, quit := chromedp.NewContext(ctx)
	b := &browser{t: t, ctx: ctx}
	b.look(1200, "light")
	messages, read := chromedp.Console(ctx), make(chan struct{})
	go func() {
		defer close(read)
		for m, err := range messages {
			if err == nil && (m.Type == chromedp.ConsoleException || strings.Contains(m.Text, "Content Security Policy")) {
				t.Errorf("the console says: %s", m.Text)
			}
		}
	}()
	t.Cleanup(func() { quit(); kill(); end(); <-read })
	return b
}

func (b *browser) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	rig.Check(b.t, chromedp.Do(b.ctx, steps...))
}

func eval[T any](b *browser, script string) T {
	b.t.Helper()
	v, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	rig.Check(b.t, err)
	return v
}

// enter opens the first view.
func (b *browser) enter(link string) {
	b.do(chromedp.Navigate(link))
	b.base = eval[string](b, "location.href")
}

func (b *browser) open(view string) { b.do(chromedp.Navigate(b.base + view)) }

// sees waits until an element has a text.
func (b *browser) sees(selector, text string) {
	b.t.Helper()
	script := fmt.Sprintf(`document.readyState == "complete" && document.querySelector(%q)?.textContent.replace(/\s+/g, " ") || ""`, selector)
	for until := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		has, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](script)) // it fails between two documents
		if strings.Contains(has, text) {
			return
		}
		if time.Now().After(until) {
			b.t.Fatalf("%s has %q (%v), want %q. The page:\n%s", selector, has, err, text, eval[string](b, "document.body.innerText"))
		}
	}
}

// tabTo presses Tab until an element has the focus.
func (b *browser) tabTo(selector string) {
	b.t.Helper()
	for range 50 {
		if b.press("\t"); b.focuses(selector) {
			return
		}
	}
	b.t.Fatalf("the keyboard does not reach %s", selector)
}

func (b *browser) focuses(selector string) bool {
	return eval[bool](b, fmt.Sprintf("document.activeElement.matches(%q)", selector))
}

func (b *browser) press(keys string) { b.do(chromedp.KeyEvent(keys)) }

func (b *browser) look(width int64, scheme string) {
	b.do(chromedp.EmulateViewport(width, 640))
	_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
	})
	rig.Check(b.t, err)
}

func (b *browser) shoot(file string) {
	picture, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
	rig.Check(b.t, err)
	rig.Write(b.t, ".", file, string(picture), 0o644)
}

const findings = `axe.run({resultTypes: ["violations"]}).then(r => r.violations.map(v => v.id + ": " + v.nodes[0].html + " " + v.nodes[0].failureSummary))`

// examine runs axe-core and takes screenshots: dark on a phone, and light on a desk.
func (b *browser) examine(name string) {
	b.t.Helper()
	eval[bool](b, rig.Read(b.t, "testdata/axe.min.js")+";true")
	for _, screen := range []struct {
		width  int64
		scheme string
	}{{375, "dark"}, {1200, "light"}} {
		b.look(screen.width, screen.scheme)
		for _, finding := range eval[[]string](b, findings) {
			b.t.Errorf("%s, %v: %s", name, screen, finding)
		}
		if width := eval[int64](b, "document.documentElement.scrollWidth"); width > screen.width {
			b.t.Errorf("%s, %v: the page is %d pixels wide", name, screen, width)
		}
		b.shoot("../results/page/" + name + "-" + screen.scheme + ".png")
	}
}
