//go:build process && linux

package osproc_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/bench/rig"
)

func TestSecretsAreReadFromFilesAtEachStart(t *testing.T) {
	cfg, dir := config(`echo "<$PASSWORD>"; exec sleep 1000`), t.TempDir()
	cfg.EnvFiles = map[string]string{"PASSWORD": dir + "/secret"}
	for _, value := range []string{"first", " second = 2"} {
		rig.Check(t, os.WriteFile(dir+"/secret", []byte(value+"\n"), 0o600))
		cfg.Check = &osproc.Check{Command: []string{"sh", "-c", `[ "$PASSWORD" = "$0" ]`, value}}
		b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
		if got := b.line(t); got != "<"+value+">" {
			t.Errorf("it has %s, want %q", got, value)
		}
		rig.Check(t, os.Remove(dir+"/secret"))
		if err := b.app.(app.Checked).Health(t.Context()); err != nil {
			t.Errorf("a check lacks the value of the start: %v", err)
		}
	}
	rig.Check(t, unix.Mkfifo(dir+"/pipe", 0o600))
	rig.Check(t, os.WriteFile(dir+"/zero", []byte("hunter2\x00"), 0o600))
	rig.Check(t, os.WriteFile(dir+"/large", []byte(strings.Repeat("hunter2", 10000)), 0o600))
	for file, why := range map[string]string{"none": "no such file or directory", "pipe": "not a regular file", "zero": "contains a zero byte", "large": "larger than 65536 bytes"} {
		cfg.EnvFiles = map[string]string{"PASSWORD": dir + "/" + file}
		if got, want := refused(t, cfg), `osproc: EnvFiles: PASSWORD: "`+dir+"/"+file+`": `+why; got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestAFailedCheckShowsNoCredentials(t *testing.T) {
	server, cfg := httptest.NewServer(http.NotFoundHandler()), config("exec sleep 1000")
	cfg.Check = &osproc.Check{Get: "http://hunter2:hunter2@" + server.Listener.Addr().String() + "/health?token=hunter2"}
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	for range 2 { // an answer, then none
		if err := b.app.(app.Checked).Health(t.Context()); err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), "/health") {
			t.Error(err)
		}
		server.Close()
	}
}
