//go:build process && linux

package fence

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func TestTheShopIsRestoredToBeforeItsMove(t *testing.T) {
	t.Parallel()
	d := &desk{t: t, dir: t.TempDir(), source: startPostgres(t), command: buildIn(t, "../../cluster/cmd/gendac"), mended: shopOnPostgres(t), file: shopFile(t)}
	d.admin = [3]string{rig.Addr(t), rig.Addr(t), rig.Addr(t)}
	start := func(state string) {
		for i := range d.members {
			name := fmt.Sprint("m", i+1)
			d.members[i] = startShopMember(t, d.mended, d.dir, d.source, d.admin[i], "-f", d.file, "--name", name, "--data", filepath.Join(d.dir, state, name))
		}
	}
	stop := func() {
		for _, m := range d.members {
			m.Pause() // or the others would take its units
		}
		for _, m := range d.members {
			m.Kill()
		}
	}
	const all = "migrate orders stock wallets"
	backup := filepath.Join(d.dir, "backup")
	start("first")
	d.curl("wallets/ann/Deposit", "d1", `{"Cents": 1}`, `^1\s*$`)
	watermark := func() string { return d.shows(0, "dict get entity/wallets/written", `^(\d+)`) }
	first := watermark()
	d.shows(0, all+" --to dictionary", "dictionary: done")
	d.shows(0, "backup "+backup, "keys")
	d.shows(0, all+" --to store", "store: done")
	d.curl("wallets/ann/Deposit", "d2", `{"Cents": 100}`, `^101\s*$`)
	stop()

	rig.Run(t, d.command, "restore", backup, "--name", "m1", "--data", filepath.Join(d.dir, "second", "m1"))
	start("second")
	d.shows(1, "call wallets ann Deposit", "opens no store before")
	d.shows(1, "resume", "withdrawn")
	d.shows(2, "doctor", "gendac migrate wallets --to store --adopt")
	d.shows(1, all+" --to store --replace", "failed.*--adopt")
	d.shows(1, all+" --to store --adopt", "store: done")
	d.curl("wallets/ann/Deposit", "d3", `{"Cents": 1}`, `^102\s*$`)
	patience.Until(t, "a later watermark than the backup has", func() bool { return watermark() != first })
	stop()

	execute(t, connect(t, d.source), "UPDATE gendac_entity_unit SET epoch = 1 WHERE unit = '/written/wallets'") // as in an older dump
	start("second")
	d.shows(2, "doctor", "wallets: store-lost-writes.*older than its write")
}
