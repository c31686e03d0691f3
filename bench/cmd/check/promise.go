package main

import (
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// isUserPage reports whether a file is one of the pages among the user docs.
func isUserPage(file string) bool {
	isInManual := strings.HasPrefix(file, "docs/") && path.Ext(file) == ".md" && !strings.HasPrefix(file, "docs/internals/")
	return file == "README.md" || file == "doc.go" || (isInManual && path.Base(file) != "glossary.md")
}

// rigs are the folders of examples that only stage faults, in the latest release and now.
var rigs = []string{"examples/internal", "examples/pair", "examples/stage"}

func isExample(dir string) bool {
	isRig := slices.ContainsFunc(rigs, func(rig string) bool { return strings.HasPrefix(dir+"/", rig+"/") })
	return strings.HasPrefix(dir, "examples/") && !isRig
}

// promiseOf returns the part of a module's surface that its user docs show. Protobuf fields all count, since they are sent and stored.
func promiseOf(dir string) (surface, error) {
	all, loaded, err := surfaceOf(dir)
	if err != nil {
		return nil, err
	}
	docs, err := readUserDocs(os.DirFS(dir), loaded)
	promised := surface{}
	for it, d := range all {
		switch it.kind {
		case kindGo:
			continue
		case kindProtobuf:
			d.shownIn = "sent or stored"
		default:
			d.shownIn = docs.pageWith(d.word)
		}
		if d.shownIn != "" {
			promised[it] = d
		}
	}
	for promised.addShownGoNames(all, docs) {
	}
	maps.DeleteFunc(promised, func(it item, d detail) bool { // the JSON of a type that programs do not see
		_, isShown := promised[item{kindGo, d.owner}]
		return it.kind == kindJSON && d.owner != "" && !isShown
	})
	return promised, err
}

// addShownGoNames adds the names that the docs show, and reports whether there were any. Each may show further ones: the types of its
// signature, and those of its methods and fields that a page mentions.
func (s surface) addShownGoNames(all surface, docs userDocs) (hasGrown bool) {
	for it, d := range all {
		if _, isKnown := s[it]; isKnown || it.kind != kindGo {
			continue
		}
		d.shownIn = docs.uses[d.object]
		_, isOwnerShown := s[item{kindGo, d.owner}]
		switch {
		case d.shownIn != "":
		case d.owner == "":
			d.shownIn = docs.pageWithName(it.name)
		case isOwnerShown:
			d.shownIn = docs.members[d.object.Name()]
		}
		if d.shownIn == "" {
			continue
		}
		s[it], hasGrown = d, true
		for _, held := range typesIn(d.object.Type()) {
			if docs.uses[held] == "" {
				docs.uses[held] = "by way of " + it.name
			}
		}
	}
	return hasGrown
}

// userDocs are the pages and the examples of one version. The values of its maps say where something stands.
type userDocs struct {
	pages   map[string]string // the text of each page
	names   map[string]string // PACKAGE.NAME, as the pages have them
	members map[string]string // the words that the pages use as a method or a field
	uses    map[types.Object]string
}

var (
	qualifiedName = regexp.MustCompile(`\b[a-z]\w*\.[A-Z]\w*`)
	memberName    = regexp.MustCompile("[.`]([A-Z]\\w*)|\\b([A-Z]\\w*): ")
)

func readUserDocs(files fs.FS, loaded []*packages.Package) (userDocs, error) {
	docs := userDocs{map[string]string{}, map[string]string{}, map[string]string{}, map[types.Object]string{}}
	for _, pkg := range loaded {
		if !isExample(dirOf(pkg)) {
			continue
		}
		for _, used := range pkg.TypesInfo.Uses {
			switch generic := used.(type) {
			case *types.Func:
				used = generic.Origin()
			case *types.Var:
				used = generic.Origin()
			}
			docs.uses[used] = dirOf(pkg)
		}
	}
	return docs, fs.WalkDir(files, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !isUserPage(file) {
			return err
		}
		text, err := fs.ReadFile(files, file)
		docs.pages[file] = string(text)
		for _, name := range qualifiedName.FindAllString(string(text), -1) {
			docs.names[name] = file
		}
		for _, m := range memberName.FindAllStringSubmatch(string(text), -1) {
			docs.members[m[1]+m[2]] = file
		}
		return err
	})
}

// pageWith returns a page that has a text, or "".
func (d userDocs) pageWith(text string) string {
	for _, file := range slices.Sorted(maps.Keys(d.pages)) {
		if strings.Contains(d.pages[file], text) {
			return file
		}
	}
	return ""
}

// pageWithName returns a page that has PACKAGE.NAME, or that has NAME in backquotes and other names of that package; or "".
func (d userDocs) pageWithName(qualified string) string {
	if file := d.names[qualified]; file != "" {
		return file
	}
	pkg, name, _ := strings.Cut(qualified, ".")
	if d.members[name] == "" {
		return ""
	}
	for _, file := range slices.Sorted(maps.Keys(d.pages)) {
		text := d.pages[file]
		isQuoted := strings.Contains(text, "`"+name+"`") || strings.Contains(text, "`"+name+"(")
		if isQuoted && regexp.MustCompile(`\b`+pkg+`\.[A-Z]`).MatchString(text) {
			return file
		}
	}
	return ""
}
