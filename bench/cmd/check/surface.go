package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// A surface is everything in one version that a program or a script could depend on.
type surface map[item]detail

type item struct {
	kind kind
	name string // how the changelog names the item
}

type detail struct {
	shape   string       // what must stay the same, such as a signature
	word    string       // the text by which a page shows the item, unless it is a Go name
	object  types.Object // the declaration of a Go name
	dir     string       // the package of a Go name
	owner   string       // the public type that has this method or field, as PACKAGE.NAME
	shownIn string       // the page or the example that promises the item
}

type kind string

const (
	kindGo       kind = "Go names"
	kindCommand  kind = "commands"
	kindFlag     kind = "flags"
	kindRefusal  kind = "error codes"
	kindRoute    kind = "routes"
	kindJSON     kind = "JSON fields"
	kindYAML     kind = "specification fields"
	kindProtobuf kind = "protobuf fields"
	kindMetric   kind = "metrics"
)

var kinds = []kind{kindGo, kindCommand, kindFlag, kindRefusal, kindRoute, kindJSON, kindYAML, kindProtobuf, kindMetric}

// add records an item that pages show by its name.
func (s surface) add(k kind, name string, shape ...string) {
	s[item{k, name}] = detail{shape: strings.Join(shape, " "), word: name}
}

func (s surface) count(k kind) (n int) {
	for it := range s {
		if it.kind == k {
			n++
		}
	}
	return n
}

func (s surface) String() string {
	var counts []string
	for _, k := range kinds {
		counts = append(counts, fmt.Sprint(s.count(k), " ", k))
	}
	return strings.Join(counts, ", ")
}

// surfaceOf reads the module in a directory. It also returns its packages.
func surfaceOf(dir string) (surface, []*packages.Package, error) {
	all, errSource := loadTypes(dir, platforms[0])
	help, errHelp := os.ReadFile(filepath.Join(dir, helpFile))
	if err := errors.Join(errSource, errHelp); err != nil {
		return nil, nil, err
	}
	s := surface{}
	s.addHelp(string(help))
	for _, pkg := range all {
		if isPublic(pkg) {
			s.addGoNames(pkg)
		}
		if isProduct(dirOf(pkg)) {
			s.addPackage(pkg)
		}
	}
	return s, all, nil
}

// helpFile has the help of every command. TestTheHelpOfEveryCommand keeps it equal to what the program prints.
const helpFile = "cluster/cmd/gendac/testdata/help.txt"

var (
	helpCommand = regexp.MustCompile(`^\$ (.*) --help\n`)
	helpFlag    = regexp.MustCompile(`^  (?:(-\w), | {4})(--\S+)(?: (\S+))?  `)
)

func (s surface) addHelp(help string) {
	var command string
	for line := range strings.Lines(help) {
		if m := helpCommand.FindStringSubmatch(line); m != nil {
			command = m[1]
			s.add(kindCommand, command)
		} else if m := helpFlag.FindStringSubmatch(line); m != nil {
			s[item{kindFlag, command + " " + m[2]}] = detail{shape: m[3], word: m[2]}
			if m[1] != "" {
				s[item{kindFlag, command + " " + m[1]}] = detail{shape: m[2], word: m[2]}
			}
		}
	}
}

func (s surface) addPackage(pkg *packages.Package) {
	for _, file := range pkg.Syntax {
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.TypeSpec:
				s.addFields(pkg, node)
			case *ast.ValueSpec:
				s.addValues(pkg, node)
			case *ast.CallExpr:
				s.addCall(pkg, node)
			case *ast.CompositeLit:
				if pkg.Name != "admin" || pkg.TypesInfo.TypeOf(node).String() != pkg.PkgPath+".refusal" {
					continue
				}
				if row := constants(pkg, node.Elts...); len(row) == 3 { // the code, its HTTP status and its exit status
					s.add(kindRefusal, row[0], row[1:]...)
				}
			}
		}
	}
}

// addFields records how a struct is encoded: as protobuf, or for users as JSON or YAML.
func (s surface) addFields(pkg *packages.Package, decl *ast.TypeSpec) {
	fields, is := pkg.TypesInfo.TypeOf(decl.Type).Underlying().(*types.Struct)
	if !is {
		return
	}
	owner := ""
	if isPublic(pkg) {
		owner = pkg.Name + "." + decl.Name.Name
	}
	for i := range fields.NumFields() {
		tag := reflect.StructTag(fields.Tag(i))
		if wire := tag.Get("protobuf"); wire != "" {
			s.add(kindProtobuf, decl.Name.Name+" "+wire)
			continue
		}
		shape := "composite"
		if basic, is := fields.Field(i).Type().Underlying().(*types.Basic); is {
			shape = basic.Name()
		}
		for k, key := range map[kind]string{kindJSON: "json", kindYAML: "yaml"} {
			name, _, _ := strings.Cut(tag.Get(key), ",")
			if isSeen := owner != "" || pkg.Name == "main"; isSeen && name != "" && name != "-" {
				s[item{k, decl.Name.Name + "." + name}] = detail{shape: shape, word: name, owner: owner}
			}
		}
	}
}

// metricPrefix begins the name of every metric.
const metricPrefix = "gendac_"

// recordsMetrics reports whether a package defines the metrics, in the latest release or now.
func recordsMetrics(pkg *packages.Package) bool {
	return pkg.Name == "telemetry" || pkg.Name == "recorder"
}

// addValues records the values of protobuf enums, the paths of the admin API that are constants, and the table of observed metrics.
func (s surface) addValues(pkg *packages.Package, decl *ast.ValueSpec) {
	name := decl.Names[0]
	c, isConstant := pkg.TypesInfo.Defs[name].(*types.Const)
	switch {
	case isConstant && name.IsExported() && strings.HasSuffix(pkg.Fset.File(decl.Pos()).Name(), ".pb.go"):
		s.add(kindProtobuf, name.Name, c.Val().ExactString())
	case isConstant && strings.HasPrefix(pkg.Name, "admin") && strings.HasPrefix(c.Val().ExactString(), `"/`):
		path := constant.StringVal(c.Val())
		s[item{kindRoute, path}] = detail{word: strings.TrimPrefix(path, "/gendac.admin.v1.")}
	case recordsMetrics(pkg) && name.Name == "observed":
		for node := range ast.Preorder(decl) {
			if pair, is := node.(*ast.KeyValueExpr); is {
				s.add(kindMetric, metricPrefix+constants(pkg, pair.Key)[0])
			}
		}
	}
}

var makesMetric = regexp.MustCompile(`(?i)(histogram|counter|gauge)$`)

// addCall records a call that registers a route, makes a metric, or gives program.Main a flag beyond those of gendac node.
func (s surface) addCall(pkg *packages.Package, call *ast.CallExpr) {
	if len(call.Args) == 0 {
		return
	}
	name := strings.Join(constants(pkg, call.Args[0]), "*")
	callee := ""
	if f := typeutil.StaticCallee(pkg.TypesInfo, call); f != nil {
		callee = f.FullName()
	}
	definesFlag := strings.HasPrefix(callee, "(*github.com/spf13/pflag.FlagSet).") && len(call.Args) > 2
	switch {
	case name == "":
	case strings.HasPrefix(callee, "(*net/http.ServeMux).Handle") && pkg.Name != "page":
		parts := strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || r == '*' || r == '{' }) // [METHOD] PATH, up to a variable
		s[item{kindRoute, name}] = detail{word: parts[slices.IndexFunc(parts, func(part string) bool { return part[0] == '/' })]}
	case recordsMetrics(pkg) && makesMetric.MatchString(types.ExprString(call.Fun)):
		s.add(kindMetric, metricPrefix+strings.TrimPrefix(name, metricPrefix+"*"))
	case definesFlag && pkg.Name == "program":
		s.add(kindFlag, "--"+name)
	}
}

// constants returns the values of the largest constant parts of the expressions, in order.
func constants(pkg *packages.Package, exprs ...ast.Expr) (values []string) {
	for _, e := range exprs {
		ast.Inspect(e, func(node ast.Node) bool {
			part, _ := node.(ast.Expr)
			value := pkg.TypesInfo.Types[part].Value
			if value != nil {
				values = append(values, fmt.Sprint(constant.Val(value)))
			}
			return value == nil
		})
	}
	return values
}
