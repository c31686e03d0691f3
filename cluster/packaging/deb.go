package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
)

// debianFiles has the source of each file that only the Debian package has.
var debianFiles = map[string]string{
	"usr/lib/systemd/system/gendac.service":   "../systemd/units/gendac.service",
	"usr/lib/systemd/system/gendac.socket":    "../systemd/units/gendac.socket",
	"usr/libexec/gendac/await-guards":         "../systemd/units/await-guards",
	"usr/share/gendac/examples/watchdog.conf": "../systemd/units/watchdog.conf",
	"usr/share/gendac/examples/cluster.yaml":  "compose/cluster.yaml",
	"usr/share/doc/gendac/installing.md":      top + "/docs/start/installing.md",
	"etc/default/gendac":                      "debian/default",
}

func (r release) deb(p program) ([]byte, error) {
	dir, err := os.MkdirTemp("", "gendac") // nfpm reads files only
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary directory
	all := p.installed()
	for path, source := range debianFiles {
		if all[path], err = os.ReadFile(source); err != nil {
			return nil, err
		}
	}
	if err := all.write(dir); err != nil {
		return nil, err
	}
	contents := files.Contents{{Destination: "/etc/gendac", Type: files.TypeDir}}
	for path, data := range all {
		c := &files.Content{Source: filepath.Join(dir, path), Destination: "/" + path, FileInfo: &files.ContentFileInfo{Mode: modeOf(data), MTime: r.at}}
		if strings.HasPrefix(path, "etc/") {
			c.Type = files.TypeConfig
		}
		contents = append(contents, c)
	}
	var out bytes.Buffer
	err = deb.Default.Package(nfpm.WithDefaults(&nfpm.Info{
		Name: "gendac", Arch: p.arch, Version: r.version, MTime: r.at, Section: "admin", Priority: "optional",
		Maintainer: "The gendac authors", Homepage: "https://" + module, License: "Apache-2.0",
		Description: summary + "\ngendac keeps each application active on one machine at a time, and moves it\nwhen that machine fails.",
		Overridables: nfpm.Overridables{
			Depends: []string{"passwd"}, Contents: contents,
			Scripts: nfpm.Scripts{PostInstall: "debian/postinst", PreRemove: "debian/prerm", PostRemove: "debian/postrm"},
		},
	}), &out)
	return out.Bytes(), err
}
