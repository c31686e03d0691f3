package spec

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"
)

// Load reads, parses and validates the file at path. Its error names the file; it is a *fs.PathError or an *Error inside.
func Load(path string) (*Spec, error) {
	text, err := ReadFile(path)
	if err != nil {
		return nil, err
	}
	s, err := Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

// MustLoad is Load for programs that cannot go on without the file: it panics with Load's error.
func MustLoad(path string) *Spec {
	s, err := Load(path)
	if err != nil {
		panic(err)
	}
	return s
}

// Parse reads one YAML document (JSON is YAML too), fills the defaults and validates it. Its error is an *Error.
func Parse(text []byte) (*Spec, error) {
	s, d, err := decodeYAML(text)
	if err != nil {
		return nil, blameSpace(text, err)
	}
	if err = s.validateFile(); err == nil {
		err = s.checkMemberAddresses()
	}
	if err != nil {
		if e, ok := errors.AsType[*Error](err); ok {
			e.Line = d.line(e.Field)
		}
		return nil, blameSpace(text, err)
	}
	return s, nil
}

func decodeYAML(text []byte) (*Spec, *decoder, error) {
	root, err := parseYAML(text)
	if err != nil {
		return nil, nil, err
	}
	s := &Spec{}
	d := &decoder{lines: map[string]int{}, fields: map[reflect.Type]*fieldNames{}, expansion: expansion{open: map[*yaml.Node]bool{}}}
	return s, d, d.decode(root, "", reflect.ValueOf(s).Elem())
}

// parseYAML returns the root of the only document.
func parseYAML(text []byte) (*yaml.Node, error) {
	if err := checkSize(text); err != nil {
		return nil, err
	}
	limits := loaderlimits.New(loaderlimits.DepthFunc(func(depth int, _ *loaderlimits.DepthContext) error { return checkDepth(depth) }))
	loader, err := yaml.NewLoader(withDocumentStart(text), yaml.WithV3Defaults(), yaml.WithPlugin(limits))
	if err != nil {
		return nil, syntaxError(err)
	}
	var doc yaml.Node
	if err := loader.Load(&doc); errors.Is(err, io.EOF) {
		return nil, &Error{Problem: "the document is empty"}
	} else if err != nil {
		return nil, syntaxError(err)
	}
	if err := onlyEmptyDocuments(loader); err != nil {
		return nil, err
	}
	if doc.Kind != yaml.DocumentNode || len(doc.Content) != 1 {
		return nil, &Error{Problem: "the document is empty"}
	}
	return doc.Content[0], nil
}

// withDocumentStart puts --- before a document that begins with a brace, as JSON does, and keeps the line numbers. Without the marker the
// whole document might be the key of a mapping, so the scanner would hold all its tokens in memory.
func withDocumentStart(text []byte) io.Reader {
	body := bytes.TrimLeft(text, " \r\n")
	if !bytes.HasPrefix(body, []byte("{")) {
		return bytes.NewReader(text)
	}
	blankLines := text[:bytes.LastIndexAny(text[:len(text)-len(body)], "\r\n")+1]
	return io.MultiReader(bytes.NewReader(blankLines), strings.NewReader("--- "), bytes.NewReader(body))
}

// onlyEmptyDocuments reads the rest of the text. A trailing --- begins a document with nothing in it.
func onlyEmptyDocuments(loader *yaml.Loader) error {
	for {
		var doc yaml.Node
		err := loader.Load(&doc)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return syntaxError(err)
		case len(doc.Content) > 0 && !isNull(doc.Content[0]):
			return &Error{Problem: "more than one document: remove what follows the first ---", Line: doc.Line}
		}
	}
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// notYAML begins the Problem of a syntax error.
const notYAML = "not YAML: "

func syntaxError(err error) *Error {
	e := &Error{Problem: notYAML + strings.Join(strings.Fields(err.Error()), " ")}
	if at, ok := errors.AsType[*yaml.LoadError](err); ok {
		e.Problem, e.Line = notYAML+strings.Join(strings.Fields(at.Message), " "), at.Mark.Line
	}
	return e
}

// A decoder fills Go values from YAML nodes and remembers where each field was written.
type decoder struct {
	lines  map[string]int
	fields map[reflect.Type]*fieldNames // of the types seen so far

	expansion expansion
	pathBytes int
	warnings  []string
}

// fieldNames are what may stand in a mapping that fills a struct.
type fieldNames struct {
	index map[string]int
	all   []string
}

func (d *decoder) fieldsOf(t reflect.Type) *fieldNames {
	names := d.fields[t]
	if names == nil {
		names = &fieldNames{index: map[string]int{}}
		for i := range t.NumField() {
			name, _, _ := strings.Cut(t.Field(i).Tag.Get("yaml"), ",")
			if name == "-" {
				continue
			}
			names.index[name] = i
			names.all = append(names.all, name)
		}
		d.fields[t] = names
	}
	return names
}

// line returns the line of the field, or of the nearest thing that holds it.
func (d *decoder) line(field string) int {
	for field != "" {
		if n, ok := d.lines[field]; ok {
			return n
		}
		field = field[:max(0, strings.LastIndexAny(field, ".["))]
	}
	return 0
}

func (d *decoder) decode(n *yaml.Node, field string, v reflect.Value) error {
	if d.pathBytes += len(field); d.pathBytes > maxPaths {
		return d.fail(n, "", "", "the document has too many values under long keys: shorten the keys, or nest less")
	}
	d.lines[field] = n.Line
	return d.follow(n, field, func(n *yaml.Node) error { return d.fill(n, field, v) })
}

func (d *decoder) fill(n *yaml.Node, field string, v reflect.Value) error {
	d.lintValue(n, field, v.Type())
	if isNull(n) {
		return nil // as if it were not there
	}
	switch at := v.Addr().Interface().(type) {
	case *Duration:
		return d.duration(n, field, at)
	case *Size:
		return d.size(n, field, at)
	case *Spares:
		if n.Kind == yaml.ScalarNode {
			err := d.scalar(n, field, reflect.ValueOf(&at.Min).Elem())
			at.Max = at.Min
			return err
		}
	case *any:
		return d.value(n, field, at)
	case *Tier:
		if n.Kind == yaml.ScalarNode {
			*at = Tier{n.Value}
			return nil
		}
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return d.decode(n, field, v.Elem())
	case reflect.Struct:
		return d.object(n, field, v)
	case reflect.Map:
		return d.table(n, field, v)
	case reflect.Slice:
		return d.list(n, field, v)
	default:
		return d.scalar(n, field, v)
	}
}

func (d *decoder) fail(n *yaml.Node, field, value, problem string) error {
	return &Error{Field: field, Value: value, Problem: problem, Line: n.Line}
}

func (d *decoder) object(n *yaml.Node, field string, v reflect.Value) error {
	fields := d.fieldsOf(v.Type())
	return d.entries(n, field, func(key, value *yaml.Node) error {
		if field == "" && strings.HasPrefix(key.Value, "x-") {
			return nil // a place for anchors
		}
		i, ok := fields.index[key.Value]
		if !ok {
			return d.fail(key, join(field, key.Value), "", "unknown field: here may stand "+strings.Join(fields.all, ", "))
		}
		return d.decode(value, join(field, key.Value), v.Field(i))
	})
}

func (d *decoder) table(n *yaml.Node, field string, v reflect.Value) error {
	return d.entries(n, field, func(key, value *yaml.Node) error {
		if v.IsNil() { // an empty mapping stays nil, the one form of nothing
			v.Set(reflect.MakeMap(v.Type()))
		}
		d.lintEntry(key, value, field)
		item := reflect.New(v.Type().Elem()).Elem()
		if err := d.decode(value, join(field, key.Value), item); err != nil {
			return err
		}
		v.SetMapIndex(reflect.ValueOf(key.Value), item)
		return nil
	})
}

func (d *decoder) list(n *yaml.Node, field string, v reflect.Value) error {
	if n.Kind != yaml.SequenceNode {
		return d.fail(n, field, n.Value, "wrong kind of value: expected a list, such as [a, b]")
	}
	if len(n.Content) > 0 {
		v.Set(reflect.MakeSlice(v.Type(), len(n.Content), len(n.Content)))
	}
	for i, item := range n.Content {
		if err := d.decode(item, fmt.Sprintf("%s[%d]", field, i), v.Index(i)); err != nil {
			return err
		}
	}
	return nil
}

func (d *decoder) scalar(n *yaml.Node, field string, v reflect.Value) error {
	if n.Kind != yaml.ScalarNode {
		return d.fail(n, field, "", "wrong kind of value: expected a single one, not a list or a mapping")
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(n.Value)
	case reflect.Bool:
		switch strings.ToLower(n.Value) {
		case "true", "yes", "on":
			v.SetBool(true)
		case "false", "no", "off":
			v.SetBool(false)
		default:
			return d.fail(n, field, n.Value, "neither true nor false")
		}
	case reflect.Int:
		i, err := strconv.Atoi(n.Value)
		if err != nil {
			return d.fail(n, field, n.Value, "not a whole number")
		}
		if i == 0 && strings.HasSuffix(field, ".copies") {
			return d.fail(n, field, n.Value, "must be at least 1; take the group out if it is not to run")
		}
		v.SetInt(int64(i))
	default:
		panic("spec: no decoding for " + v.Type().String()) // a field type was added to Spec without its case
	}
	return nil
}

func (d *decoder) duration(n *yaml.Node, field string, at *Duration) error {
	if n.Kind != yaml.ScalarNode {
		return d.scalar(n, field, reflect.ValueOf(new(string)).Elem())
	}
	var parsed Duration
	if err := parsed.UnmarshalText([]byte(n.Value)); err != nil {
		e, _ := errors.AsType[*Error](err)
		return d.fail(n, field, n.Value, e.Problem)
	}
	if parsed == 0 && !strings.HasSuffix(field, "failover_delay") && !strings.HasSuffix(field, "min_healthy") {
		return d.fail(n, field, n.Value, "must be more than zero; leave it out for the default")
	}
	*at = parsed
	return nil
}

// join extends a path. A name that could be mistaken for something else, or would break the line, is quoted.
func join(field, name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) }) {
		name = strconv.Quote(name)
	}
	if field == "" {
		return name
	}
	return field + "." + name
}
