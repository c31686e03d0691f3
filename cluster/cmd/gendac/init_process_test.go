//go:build process

package main

import (
	"strings"
	"testing"
)

const securityPage = "../../../docs/security.md"

// A pageRun types the console blocks of a page into one shell, with free ports in place of the page's.
type pageRun struct {
	*shell
	ports *portMap
}

func (p pageRun) follow(t *testing.T, page string) {
	t.Helper()
	steps := consoleSteps(page)
	if len(steps) == 0 {
		t.Fatal("the page has no commands")
	}
	for _, s := range steps {
		command, err := p.ports.replace(s.command)
		if err != nil {
			t.Fatal(err)
		}
		if got := waits.ReplaceAllString(p.ports.restore(p.run(t, command)), ""); !s.expects.MatchString(got) {
			t.Fatalf("$ %s\nprinted:\n%s\nwant:\n%s", s.command, got, s.output)
		}
	}
}

// TestTheSecurityPagePrintsWhatItSays runs docs/security.md. Then it installs a member below a directory, with stand-ins for systemctl and
// the user gendac, starts it with the installed settings, and asks it over TLS as an operator.
func TestTheSecurityPagePrintsWhatItSays(t *testing.T) {
	t.Parallel()
	p := pageRun{startShell(t), newPortMap()}
	p.follow(t, readPage(t, securityPage))

	p.write(t, "bin/systemctl", "#!/bin/sh\necho systemctl \"$@\"\n")
	p.write(t, "bin/install", "#!/bin/sh\n[ \"$1 $2\" = '-o gendac' ] && shift 2\nexec /usr/bin/install \"$@\"\n")
	p.follow(t, "```console"+strings.ReplaceAll(`
		$ chmod +x bin/*; export PATH=$PWD/bin:$PATH DESTDIR=$PWD/root; api=127.0.0.1:7402
		$ gendac stop b1 --admin unix:shop/members/b1/admin.sock; flock .local/state/gendac/shop/b1/gendac.cluster.lock true
		b1: stopped
		$ shop/members/b1/install
		systemctl enable --now gendac
		$ shop/members/a1/install
		.../etc/default/gendac is for member b1, and this folder is for a1
		[exit status 1]
		$ echo EDITED=yes >> root/etc/default/gendac; shop/members/b1/install; . root/etc/default/gendac; echo $EDITED
		systemctl enable --now gendac
		yes
		$ gendac node --name $GENDAC_NAME ${GENDAC_FLAGS//\/etc/root/etc} --admin unix:b1.sock --admin-also 0.0.0.0:${api#*:} 2>> b1.log &
		$ gendac ready --wait 60s --admin unix:b1.sock
		b1: ready
		$ shop/operators/ann/ask dict put price 12 --admin https://$api > /dev/null
		$ shop/operators/ann/ask token create more --access admin --admin https://$api
		...certificate ann has operator access, and this needs admin access...
		[exit status 1]
		`, "\t", ""))
}
