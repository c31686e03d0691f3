package nodecmd

import (
	"maps"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// openFlags describe a process of an open type.
type openFlags struct {
	openType string
	labels   map[string]string
	capacity capacityFlag
	found    bool // the process may found the cluster; only the processes of one machine, for development, do
}

func (f *openFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.openType, "type", "", "an open type under member_types, as which this process is admitted; server,bill also runs the groups of bill")
	flags.StringToStringVar(&f.labels, "label", nil, "NAME=VALUE: a label of this process, such as zone=a; with --type")
	flags.Var(&f.capacity, "capacity", "NAME=AMOUNT that units may use, such as cpu=8 or mem=32Gi, rounded down to cores and GiB; with --type")
}

// split returns the flags with the first type of --type, and a label for each further one.
func (f openFlags) split() openFlags {
	types := strings.Split(f.openType, ",")
	f.openType = strings.TrimSpace(types[0])
	for _, further := range types[1:] {
		labels := map[string]string{spec.TypeLabel(strings.TrimSpace(further)): "true"}
		maps.Copy(labels, f.labels)
		f.labels = labels
	}
	return f
}

// named returns the flags with the name of the member, which only a process of an open type may leave out.
func (f nodeFlags) named() (_ nodeFlags, err error) {
	switch open := f.open; {
	case open.openType == "" && f.name == "":
		err = usage(`node: required flag(s) "name" not set; a process of an open type has --type instead`)
	case open.openType == "" && (len(open.labels) > 0 || len(open.capacity) > 0):
		err = usage("node: --label and --capacity need --type; a named member has its labels and capacity in the specification")
	case f.name == "":
		f.name, err = node.DefaultName(f.bind)
	}
	return f, err
}
