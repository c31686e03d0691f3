package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"
)

// A form is how a command prints what it shows. The zero value is a table.
type form string

const (
	asTable form = "table" // for people: a table or a few lines
	asWide  form = "wide"  // the same with more columns, where there are more
	asJSON  form = "json"  // one object per line
	asYAML  form = "yaml"  // a list where JSON has several objects
)

var forms = []form{asTable, asWide, asJSON, asYAML}

// formFlags adds -o, and --json, which is short for -o json.
func formFlags(cmd *cobra.Command, f *form) {
	cmd.Flags().VarP(f, "output", "o", strings.Join(f.names(), ", ")+": how to print it")
	cmd.Flags().Var(jsonForm{f}, "json", "short for -o json: one object per line")
	cmd.Flags().Lookup("json").NoOptDefVal = "true"
	err := cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(f.names(), cobra.ShellCompDirectiveNoFileComp))
	if err != nil {
		panic(err) // the flag is defined above
	}
}

func (f *form) names() (names []string) {
	for _, known := range forms {
		names = append(names, string(known))
	}
	return names
}

// String is the form in one word.
func (f *form) String() string { return string(cmp.Or(*f, asTable)) }

// Set implements pflag.Value.
func (f *form) Set(text string) error {
	if !slices.Contains(forms, form(text)) {
		return fmt.Errorf("want %s", strings.Join(f.names(), ", "))
	}
	*f = form(text)
	return nil
}

// Type is what the help has for the value.
func (f *form) Type() string { return "form" }

// jsonForm is the flag that sets a form to JSON.
type jsonForm struct{ *form }

func (j jsonForm) String() string { return strconv.FormatBool(j.form != nil && *j.form == asJSON) }
func (j jsonForm) Type() string   { return "bool" }

func (j jsonForm) Set(text string) error {
	is, err := strconv.ParseBool(text)
	if is {
		*j.form = asJSON
	}
	return err
}

// data says that programs read it.
func (f form) data() bool { return f == asJSON || f == asYAML }

// print writes one thing as data.
func (f form) print(w io.Writer, v any) error {
	if f != asYAML {
		return printJSON(w, v)
	}
	return printYAML(w, v)
}

// item writes one of several things as data. In YAML all of them are one list.
func (f form) item(w io.Writer, v any) error {
	if f != asYAML {
		return printJSON(w, v)
	}
	return printYAML(w, []any{v})
}

// whole prints an answer as data, if that was asked for, or as show does.
func whole[T any](f form, show func(io.Writer, T) error) func(io.Writer, T) error {
	if f.data() {
		return func(w io.Writer, v T) error { return f.print(w, v) }
	}
	return show
}

// each prints the elements of an answer as data, if that was asked for, or all as show does.
func each[T any](f form, show func(io.Writer, []T) error) func(io.Writer, []T) error {
	if !f.data() {
		return show
	}
	return func(w io.Writer, all []T) error {
		for _, one := range all {
			if err := f.item(w, one); err != nil {
				return err
			}
		}
		return nil
	}
}

func printJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}

// printYAML has the names and the order of the JSON.
func printYAML(w io.Writer, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	node, err := yamlNode(d)
	if err != nil {
		return err
	}
	if text, err = yaml.Dump(node); err == nil {
		_, err = verbatim(w).Write(text)
	}
	return err
}

// yamlNode reads one JSON value. Its errors are those of the decoder.
func yamlNode(d *json.Decoder) (*yaml.Node, error) {
	token, err := d.Token()
	if err != nil {
		return nil, err
	}
	n := &yaml.Node{}
	switch t := token.(type) {
	case json.Delim:
		n.Kind, n.Tag = yaml.SequenceNode, "!!seq"
		if t == '{' {
			n.Kind, n.Tag = yaml.MappingNode, "!!map"
		}
		for d.More() {
			inner, err := yamlNode(d) // a key, too
			if err != nil {
				return nil, err
			}
			n.Content = append(n.Content, inner)
		}
		_, err = d.Token() // its end
		return n, err
	case string:
		n.SetString(t)
		return n, nil
	case json.Number:
		n.Kind, n.Value = yaml.ScalarNode, t.String()
		return n, nil
	default: // true, false and null
		return n, n.Encode(t)
	}
}
