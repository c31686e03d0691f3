package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// kubernetes installs conda-forge's servers into .tools, and plays the scenes of bench/orchestrators in namespaces of their own.
func (r *runner) kubernetes() error {
	if _, err := exec.LookPath("micromamba"); err != nil || os.Geteuid() != 0 {
		return r.skip("the scenes of Kubernetes need root and micromamba")
	}
	built := r.path(".tools", "images")
	path := []string{built}
	for _, p := range []packaged{{"kubernetes-server", "1.34"}, {"etcd", "3.4"}, consul} {
		prefix := r.path(".tools", p.name+"-"+p.version)
		if _, err := os.Stat(filepath.Join(prefix, "bin")); err != nil {
			if err := r.fromCondaForge(prefix, p.name+"="+p.version); err != nil {
				return err
			}
		}
		path = append(path, filepath.Join(prefix, "bin"))
	}
	if err := r.do("go", "build", "-o", built+"/", "./cluster/cmd/gendac", "./examples/accounts"); err != nil {
		return err
	}
	return r.goTest([]string{"PATH=" + strings.Join(append(path, os.Getenv("PATH")), ":")},
		"-count=1", "-tags", "orchestrators", "-exec", "unshare --net --pid --fork --mount-proc", "-run", "^TestKubernetes$", "./bench/orchestrators")
}
