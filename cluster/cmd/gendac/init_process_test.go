//go:build process

package main

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

const securityPage = "../../../docs/operate/security.md"

// TestTheSecurityPagePrintsWhatItSays runs docs/operate/security.md. Then it installs a member below a directory, with stand-ins for systemctl and
// the user gendac, starts it with the installed settings, and asks it over TLS as an operator.
func TestTheSecurityPagePrintsWhatItSays(t *testing.T) {
	t.Parallel()
	p := startShell(t)
	p.follow(t, readPage(t, securityPage))

	rig.Write(t, p.dir, "bin/systemctl", "#!/bin/sh\necho systemctl \"$@\"\n", 0o600)
	rig.Write(t, p.dir, "bin/install", "#!/bin/sh\n[ \"$1 $2\" = '-o gendac' ] && shift 2\nexec /usr/bin/install \"$@\"\n", 0o600)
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

// TestTheScriptsOfInitFollowTheSpecification runs install and ask with stand-ins for the programs that they call. No member runs.
func TestTheScriptsOfInitFollowTheSpecification(t *testing.T) {
	t.Parallel()
	p := startShell(t)
	rig.Write(t, p.dir, "bin/systemctl", "#!/bin/sh\n", 0o600)
	rig.Write(t, p.dir, "bin/setcap", "#!/bin/sh\necho setcap \"$@\"\n", 0o600)
	rig.Write(t, p.dir, "bin/install", "#!/bin/sh\nexec /usr/bin/install $(echo \"$@\" | sed 's/-[og] gendac//')\n", 0o600)
	rig.Write(t, p.dir, "mock/gendac", "#!/bin/sh\ncase $1$GENDAC_ADMIN in alive*beta*) ;; alive*) exit 1 ;; *) echo $1 at $GENDAC_ADMIN ;; esac\n", 0o600)
	p.follow(t, "```console"+strings.ReplaceAll(`
		$ chmod +x bin/* mock/*; export PATH=$PWD/bin:$PATH DESTDIR=$PWD/root
		$ gendac init shop --member a1=alpha,b1=beta --witness w1=gamma --operator ann -- true > /dev/null; shop/members/a1/install
		$ PATH=$PWD/mock:$PATH shop/operators/ann/ask status
		status at https://beta:7400
		$ PATH=$PWD/mock:$PATH GENDAC_ADMIN=https://gamma:7400 shop/operators/ann/ask status
		status at https://gamma:7400
		$ sed -i -e s/alpha/delta/ -e 's/{command/{vip: {address: 192.0.2.7}, command/' shop/cluster.yaml
		$ gendac init shop --renew a1 > /dev/null; shop/members/a1/install
		setcap cap_net_admin,cap_net_raw+ep .../root/usr/libexec/gendac-guard
		the settings have changed; to use them: systemctl restart gendac
		$ grep -o -e '--admin-also.*' root/etc/default/gendac shop/members/?1/gendac.env
		root/etc/default/gendac:--admin-also delta:7400 --guard /usr/libexec/gendac-guard"
		shop/members/a1/gendac.env:--admin-also delta:7400 --guard /usr/libexec/gendac-guard"
		shop/members/b1/gendac.env:--admin-also beta:7400 --guard /usr/libexec/gendac-guard"
		shop/members/w1/gendac.env:--admin-also gamma:7400"
		$ echo EDITED=yes >> root/etc/default/gendac; sed -i s/delta/omega/ shop/cluster.yaml
		$ gendac init shop --renew a1 > /dev/null; shop/members/a1/install > /dev/null
		.../etc/default/gendac was edited and is kept; it lacks: --admin-also omega:7400
		`, "\t", ""))
}

// TestTLSIsTurnedOnInARunningCluster follows that section of docs/operate/security.md.
func TestTLSIsTurnedOnInARunningCluster(t *testing.T) {
	t.Parallel()
	p := startShell(t)
	p.follow(t, "```console"+strings.ReplaceAll(`
		$ gendac init shop --member a1=127.0.0.1:7101,b1=127.0.0.1:7102 --witness w1=127.0.0.1:7103 -- sleep 1000 > /dev/null
		$ at() { m=$1; shift; gendac "$@" --admin unix:shop/members/$m/admin.sock; }
		$ secure() { kill $(cat $1.pid); wait $(cat $1.pid); shop/members/$1/run 2>> $1.log & } 2> /dev/null
		$ for m in a1 b1 w1; do gendac node -f shop/cluster.yaml --name $m --admin unix:shop/members/$m/admin.sock 2>> $m.log & echo $! > $m.pid; done
		$ for m in a1 b1 w1; do at $m ready --wait 60s > /dev/null; done; at a1 dict put price 12 > /dev/null
		$ secure w1; at a1 dict put price 13 > /dev/null
		$ secure b1; at b1 ready --wait 60s
		b1: ready
		$ until at b1 status | grep '^shop  *b1 .* running'; do sleep 0.1; done
		shop  b1 ...
		$ secure a1; at a1 ready --wait 60s; at a1 dict get price; echo
		a1: ready
		13
		`, "\t", ""))
}
