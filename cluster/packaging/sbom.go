package main

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"debug/buildinfo"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// sbom lists the modules that the linker has recorded in the binary, in CycloneDX.
func (r release) sbom(binary []byte) ([]byte, error) {
	info, err := buildinfo.Read(bytes.NewReader(binary))
	if err != nil {
		return nil, err
	}
	self := component(module, "v"+r.version)
	self.Type = cdx.ComponentTypeApplication
	self.Hashes = &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", sha256.Sum256(binary))}}
	parts := []cdx.Component{component("stdlib", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, m := range info.Deps {
		m = cmp.Or(m.Replace, m)
		parts = append(parts, component(m.Path, m.Version))
	}
	bom := cdx.NewBOM()
	bom.Metadata, bom.Components = &cdx.Metadata{Timestamp: r.at.Format(time.RFC3339), Component: &self}, &parts
	var out bytes.Buffer
	err = cdx.NewBOMEncoder(&out, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cdx.SpecVersion1_6)
	return out.Bytes(), err
}

func component(path, version string) cdx.Component {
	purl := "pkg:golang/" + path + "@" + url.QueryEscape(version)
	return cdx.Component{BOMRef: purl, PackageURL: purl, Type: cdx.ComponentTypeLibrary, Name: path, Version: version}
}

var licenceFile = regexp.MustCompile(`(?i)(licen[cs]e|copying|notice)(\.md|\.txt|-[^.]*)?$`)

// licences joins the licences and notices of all modules in the binary, and those beside the files that it embeds.
func licences(env []string) ([]byte, error) {
	const format = `{{with .Module}}{{.Path}} {{.Dir}}{{else}}Go {{context.GOROOT}}{{end}}{{range .EmbedFiles}}{{"\n"}}{{$.ImportPath}} {{$.Dir}}/{{.}}/..{{end}}`
	list, err := output(top, env, "go", "list", "-deps", "-f", format, mainPackage)
	if err != nil {
		return nil, err
	}
	var all []byte
	seen := map[string]bool{}
	for _, line := range slices.Sorted(strings.SplitSeq(list, "\n")) {
		owner, dir, _ := strings.Cut(line, " ")
		if dir = filepath.Clean(dir); seen[dir] {
			continue
		}
		seen[dir] = true
		entries, err := os.ReadDir(dir)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if e.IsDir() || !licenceFile.MatchString(e.Name()) {
				continue
			}
			text, err := os.ReadFile(filepath.Join(dir, e.Name()))
			if err != nil {
				return nil, err
			}
			all = fmt.Appendf(all, "==== %s: %s\n\n%s\n", owner, e.Name(), text)
		}
	}
	return all, nil
}
