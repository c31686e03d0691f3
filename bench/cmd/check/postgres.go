package main

import (
	"os"
	"os/exec"
	"path/filepath"
)

// newPostgres is the variable that names the directory in which PostgreSQL 18 is installed.
const newPostgres = "GENDAC_POSTGRES_18"

// majorUpgrade needs a second release of PostgreSQL beside Debian's. Unless it is told of one, it installs conda-forge's into .tools.
func (r *runner) majorUpgrade() error {
	dir := os.Getenv(newPostgres)
	if dir == "" {
		dir = r.path(".tools", "postgresql-18")
	}
	if _, err := os.Stat(filepath.Join(dir, "bin", "pg_upgrade")); err != nil {
		if _, err := exec.LookPath("micromamba"); err != nil {
			return r.skip("%s has no bin/pg_upgrade: install micromamba, or set %s", dir, newPostgres)
		}
		if err := r.fromCondaForge(dir, "postgresql=18"); err != nil {
			return err
		}
	}
	return r.goTest([]string{newPostgres + "=" + dir}, "-count=1", "-tags", "process,upgrade", "-run", "^TestTheGuideUpgradesPostgres$", "./examples/postgres")
}
