//go:build process

package main

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// TestTheLinkLeadsToWhatAProcessHasWritten, by way of a member that runs nothing.
func TestTheLinkLeadsToWhatAProcessHasWritten(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	s := newSite(t, "safe")
	text, err := os.ReadFile(s.file)
	check(err)
	check(os.WriteFile(s.file, []byte(strings.Replace(string(text), "exec sleep", `echo "<b>$GENDAC_MEMBER"; exec sleep`, 1)), 0o600))
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name)
	}
	s.await(t, s.leader(t, "w1"), "a1 active", pair("a1", "b1", "normal"))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	ui := exec.CommandContext(ctx, binary, "ui", "--admin", s.running["w1"].admin)
	defer func() { cancel(); _ = ui.Wait() }()
	out, err := ui.StdoutPipe()
	check(err)
	check(ui.Start())
	link, err := bufio.NewReader(out).ReadString('\n')
	check(err)
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true}}
	first, err := browser.Get(strings.TrimSpace(link))
	check(err)
	first.Body.Close()
	stream, err := browser.Get(first.Request.URL.String() + "logs?unit=pair&live=1")
	check(err)
	defer stream.Body.Close()
	var all strings.Builder
	for lines := bufio.NewScanner(io.TeeReader(stream.Body, &all)); lines.Scan(); {
		if strings.Contains(lines.Text(), "daemon: &lt;b&gt;a1") {
			return
		}
	}
	t.Errorf("the page has shown only %s", &all)
}
