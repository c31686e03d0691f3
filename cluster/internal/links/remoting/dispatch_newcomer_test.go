package remoting

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

func TestTheCertificateOfANewcomerIsNoWarningAtFirst(t *testing.T) {
	for subject, warnsAtOnce := range map[string]bool{typeMark + "worker": false, "a1": true} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			g := newShell(&Remoting{cfg: Config{OpenType: func(string) string { return "" }}, log: slog.New(slog.NewTextHandler(&log, nil))})
			for _, warns := range []bool{warnsAtOnce, true} {
				if g.envelope(&inbound{speaks: []string{subject}}, &process.Envelope{From: "w1"}) != nil || (log.Len() > 0) != warns {
					t.Errorf("%s: want a refusal, and a warning: %t; the log has %q", subject, warns, log.String())
				}
				time.Sleep(strangerFor)
			}
		})
	}
}
