package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"reflect"
	"regexp"
	"strings"

	"golang.org/x/tools/go/packages"
)

// A surface is the part of a version's interface that apidiff does not see. Exit statuses and the paths of procedures are exported
// constants, so apidiff compares their values.
type surface map[item]bool

type item struct {
	kind kind
	text string
}

type kind string

const (
	kindCommand  kind = "commands"
	kindFlag     kind = "flags"
	kindRefusal  kind = "error codes"
	kindRoute    kind = "routes"
	kindJSON     kind = "JSON fields"
	kindYAML     kind = "specification fields"
	kindProtobuf kind = "protobuf fields"
	kindMetric   kind = "metrics"

	kindCommandLine kind = "flags and arguments of other programs"
)

var kinds = []kind{kindCommand, kindFlag, kindRefusal, kindRoute, kindJSON, kindYAML, kindProtobuf, kindMetric, kindCommandLine}

func (s surface) add(k kind, words ...string) { s[item{k, strings.Join(words, " ")}] = true }

func (s surface) count(k kind) (n int) {
	for it := range s {
		if it.kind == k {
			n++
		}
	}
	return n
}

// emptyKind returns a kind of which nothing was found, or "".
func (s surface) emptyKind() kind {
	for _, k := range kinds {
		if s.count(k) == 0 {
			return k
		}
	}
	return ""
}

func (s surface) String() string {
	var counts []string
	for _, k := range kinds {
		counts = append(counts, fmt.Sprint(s.count(k), " ", k))
	}
	return strings.Join(counts, ", ")
}

// helpFile has the help of every command. TestTheHelpOfEveryCommand keeps it equal to what the program prints.
const helpFile = "cluster/cmd/gendac/testdata/help.txt"

var (
	helpCommand = regexp.MustCompile(`^\$ (.*) --help\n`)
	helpFlag    = regexp.MustCompile(`^  (?:(-\w), | {4})(--\S+(?: \S+)?)  `)
)

func (s surface) addHelp(help string) {
	var command string
	for line := range strings.Lines(help) {
		if m := helpCommand.FindStringSubmatch(line); m != nil {
			command = m[1]
			s.add(kindCommand, command)
		} else if m := helpFlag.FindStringSubmatch(line); m != nil {
			s.add(kindFlag, command, m[2])
			if m[1] != "" {
				s.add(kindFlag, command, m[1], m[2])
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
				if pkg.Name == "admin" && pkg.TypesInfo.TypeOf(node).String() == pkg.PkgPath+".refusal" {
					s.add(kindRefusal, constants(pkg, node.Elts...)...) // the code, its HTTP status and its exit status
				}
			}
		}
	}
}

// addFields records how a struct is encoded. A type that users cannot name may move to another package.
func (s surface) addFields(pkg *packages.Package, decl *ast.TypeSpec) {
	fields, is := pkg.TypesInfo.TypeOf(decl.Type).Underlying().(*types.Struct)
	if !is {
		return
	}
	owner := strings.ToLower(decl.Name.Name)
	if importable(pkg) && decl.Name.IsExported() {
		owner = pkg.Name + "." + decl.Name.Name
	}
	for i := range fields.NumFields() {
		tag := reflect.StructTag(fields.Tag(i))
		if wire := tag.Get("protobuf"); wire != "" {
			s.add(kindProtobuf, owner, wire)
			continue
		}
		shape := "composite"
		if basic, is := fields.Field(i).Type().Underlying().(*types.Basic); is {
			shape = basic.Name()
		}
		for k, key := range map[kind]string{kindJSON: "json", kindYAML: "yaml"} {
			if name, _, _ := strings.Cut(tag.Get(key), ","); name != "" && name != "-" {
				s.add(k, owner, name, shape)
			}
		}
	}
}

// addValues records the values of protobuf enums, and the table of observed metrics.
func (s surface) addValues(pkg *packages.Package, decl *ast.ValueSpec) {
	name := decl.Names[0]
	if c, is := pkg.TypesInfo.Defs[name].(*types.Const); is && name.IsExported() && strings.HasSuffix(pkg.Fset.File(decl.Pos()).Name(), ".pb.go") {
		s.add(kindProtobuf, name.Name, c.Val().ExactString())
	}
	if pkg.Name != "telemetry" || name.Name != "observed" {
		return
	}
	for node := range ast.Preorder(decl) {
		if pair, is := node.(*ast.KeyValueExpr); is {
			s.add(kindMetric, constants(pkg, pair.Key)...)
		}
	}
}

var makesMetric = regexp.MustCompile(`(?i)(histogram|counter|gauge)$`)

// addCall records a call that registers a route or makes a metric.
func (s surface) addCall(pkg *packages.Package, call *ast.CallExpr) {
	if len(call.Args) == 0 {
		return
	}
	name := constants(pkg, call.Args[0])
	if len(name) == 0 {
		return
	}
	if method, is := call.Fun.(*ast.SelectorExpr); is {
		if f, is := pkg.TypesInfo.Uses[method.Sel].(*types.Func); is && strings.HasPrefix(f.FullName(), "(*net/http.ServeMux).Handle") {
			s.add(kindRoute, pkg.Name, strings.Join(name, "*"))
		}
	}
	if pkg.Name == "telemetry" && makesMetric.MatchString(types.ExprString(call.Fun)) {
		s.add(kindMetric, name...)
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
