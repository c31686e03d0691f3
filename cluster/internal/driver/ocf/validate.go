package ocf

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

// metadata is what an agent says about itself.
type metadata struct {
	Version    string  `xml:"version"` // of the API
	Parameters []named `xml:"parameters>parameter"`
	Actions    []offer `xml:"actions>action"`
}

type named struct {
	Name string `xml:"name,attr"`
}

// An offer is an action of the agent.
type offer struct {
	Name    string `xml:"name,attr"`
	Timeout string `xml:"timeout,attr"`
}

func (m metadata) offers(action string) bool {
	return slices.ContainsFunc(m.Actions, func(o offer) bool { return o.Name == action })
}

func parseMetadata(text []byte) (m metadata, err error) {
	d := xml.NewDecoder(bytes.NewReader(bytes.ToValidUTF8(text, nil)))
	d.Strict = false
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // names are ASCII
	return m, d.Decode(&m)
}

// undeclared are the parameters that the agents' shell library reads.
var undeclared = []string{"trace_ra", "trace_file", "trace_dir", "OCF_CHECK_LEVEL"}

// callsMonitor finds crm_mon outside of comments.
var callsMonitor = regexp.MustCompile(`(?m)^[^#\n]*\bcrm_mon`)

// A misfit is an agent that cannot do what the specification asks for.
type misfit struct{ error }

// validate refuses an agent that cannot do what the specification asks for.
func (r *resource) validate(ctx context.Context) error {
	m, err := r.describe(ctx, changing)
	if err != nil {
		return err
	}
	if err := r.fits(m); err != nil {
		return err
	}
	return r.validateAll(ctx, changing, m, lenient{os.Stderr})
}

func (r *resource) describe(ctx context.Context, by lock) (metadata, error) {
	var text output
	did, err := r.exec(ctx, by, "meta-data", &text, io.Discard, nil)
	if err != nil {
		return metadata{}, err
	}
	if did.Code != success {
		return metadata{}, did
	}
	m, err := parseMetadata(text.text)
	if err != nil {
		return m, misfit{fmt.Errorf("%s: %w", did.Action, err)}
	}
	return m, nil
}

func (r *resource) validateAll(ctx context.Context, by lock, m metadata, log io.Writer) error {
	if !m.offers("validate-all") {
		return nil
	}
	did, err := r.exec(ctx, by, "validate-all", log, log, []string{"OCF_CHECK_LEVEL=10"}) // 10: this machine too, not only the parameters
	if err == nil && (did.Code != success && did.Code != unimplemented || did.Lacks != "") {
		return did
	}
	return err
}

func (r *resource) fits(m metadata) error {
	if major, _, _ := strings.Cut(strings.TrimSpace(m.Version), "."); major > "1" {
		return misfit{fmt.Errorf("%s is written for version %.10s of the OCF API, and gendac has 1.1", r.name, m.Version)}
	}
	for _, name := range r.parameters {
		if !slices.Contains(m.Parameters, named{name}) && !slices.Contains(undeclared, name) {
			return misfit{fmt.Errorf("config.%s: %s has no such parameter", name, r.name)}
		}
	}
	if r.promotable && (!m.offers("promote") || !m.offers("demote")) {
		return misfit{fmt.Errorf("promotable: %s has no actions promote and demote", r.name)}
	}
	if r.promotable { // such an agent would show its need only in the first failover
		if script, err := os.ReadFile(r.path); err == nil && callsMonitor.Match(script) {
			return result{Action: r.name, Lacks: "crm_mon"}
		}
	}
	return nil
}
