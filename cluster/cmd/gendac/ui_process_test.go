//go:build process

package main

import (
	"bufio"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheLinkLeadsToWhatAProcessHasWritten, by way of a member that runs nothing.
func TestTheLinkLeadsToWhatAProcessHasWritten(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.edit(t, "exec sleep", `echo "<b>$GENDAC_MEMBER"; exec sleep`)
	s.startPair(t)
	s.await(t, s.leader(t, "w1"), "a1 active", pair("a1", "b1", "normal"))
	link := rig.Talk(t, exec.Command(binary, "ui", "--admin", s.running["w1"].Admin)).Line(time.Minute)
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Jar: jar, Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	first, err := browser.Get(strings.TrimSpace(link))
	rig.Check(t, err)
	first.Body.Close()
	stream, err := browser.Get(first.Request.URL.String() + "logs?unit=pair&live=1")
	rig.Check(t, err)
	defer stream.Body.Close()
	var all strings.Builder
	for lines := bufio.NewScanner(io.TeeReader(stream.Body, &all)); lines.Scan(); {
		if strings.Contains(lines.Text(), "daemon: &lt;b&gt;a1") {
			return
		}
	}
	t.Errorf("the page has shown only %s", &all)
}
