package spec

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// definitions are digests of how each application is started. Members whose programs differ in their version have to agree on them: what
// an application does not say leaves no trace in its digest, so a later version can add fields.
type definitions map[string][sha256.Size]byte

func (s *Spec) definitions() definitions {
	d := make(definitions, len(s.Applications))
	for name, a := range s.Applications {
		a.Config, a.Failover, a.OnFailure = nil, "", "" // it may be told the first, and the others do not concern its controller
		text, err := json.Marshal(a.asStarted())
		if err != nil {
			panic(fmt.Sprintf("spec: application %s does not encode: %v", name, err)) // the digest of the specification has it, too
		}
		d[name] = sha256.Sum256(text)
	}
	return d
}

// of returns the digest for units that run these applications, start them in these phases, and tell them this. The order of applications
// makes a difference only in an ordered unit, that of phases always.
func (d definitions) of(run, phases []string, ordered bool, config map[string]string) model.Definition {
	starts, told := sha256.New(), sha256.New()
	for _, name := range slices.Sorted(slices.Values(run)) {
		sum := d[name]
		fmt.Fprintf(starts, "%s %x\n", name, sum[:digestBytes])
	}
	for _, name := range phases {
		fmt.Fprintf(starts, "phase %s\n", name)
	}
	if ordered {
		fmt.Fprintf(starts, "ordered %q\n", run)
	}
	digest := hex.EncodeToString(starts.Sum(nil)[:digestBytes])
	if len(config) > 0 {
		for _, name := range slices.Sorted(maps.Keys(config)) {
			fmt.Fprintf(told, "%s %s\n", name, config[name])
		}
		digest += "." + hex.EncodeToString(told.Sum(nil)[:digestBytes])
	}
	return model.Definition(digest)
}

// definitionsOf makes them once for all groups.
func (r *roster) definitionsOf(s *Spec) definitions {
	if r.defined == nil {
		r.defined = s.definitions()
	}
	return r.defined
}
