package clients

import (
	"strings"
	"testing"
)

func TestOnlyACommandThatStartsAServiceCounts(t *testing.T) {
	for line, want := range map[string]string{
		"/usr/bin/docker run --rm web":               "docker run",
		"docker -H unix:///run/docker.sock start -a": "docker start",
		"docker --debug container run web":           "docker run",
		"docker compose -f web.yaml up":              "docker up",
		"docker-compose --project-name=shop up":      "docker-compose up",
		"sudo -u web podman run web":                 "podman run",
		"sh -c docker pull web;exec docker run web":  "docker run",
		"timeout 1h docker run web":                  "docker run",
		"runuser -u web -- podman run web":           "podman run",
		"/bin/dash -c cd /srv;docker compose up":     "docker up",
		"nerdctl --namespace shop run web":           "nerdctl run",
		"ctr task start web":                         "ctr start",
		"incus launch images:debian/12 web":          "incus launch",
		"kubectl -n shop run web --attach":           "kubectl run",
		"systemd-run --wait web":                     "systemd-run",

		"sh -c docker run --rm -d db && exec ./server":           "docker run",
		"sh -c docker run --rm -itd db && exec ./server":         "docker run",
		"sh -c docker start db && exec ./server":                 "docker start",
		"sh -c docker run --rm web && echo done":                 "docker run",
		"sh -c docker run --rm migrate && exec docker start web": "docker start",
		"sh -c docker run --rm migrate && exec ./server":         "",

		"systemd-run --scope web":                   "",
		"kubectl proxy":                             "",
		"kubectl -n shop port-forward svc/run 8080": "",
		"docker logs -f web":                        "",
		"docker --debug logs run":                   "",
		"docker compose logs --follow up":           "",
		"docker events":                             "",
		"docker":                                    "",
		"podman system service":                     "",
		"web --runtime docker run":                  "",
		"":                                          "",
	} {
		if got := Starts(strings.Fields(line)); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
