// Package rollout has the rules for what a platform's rolling update brings: another specification file, and another revision of the
// applications.
package rollout

import (
	"slices"

	"github.com/gendac/gendac/cluster/spec"
)

// A Carrier is a running member that was started with a file.
type Carrier struct {
	Name     string
	Admitted bool
	Digest   string // of its file; empty for a release that does not tell
	Since    uint64 // the version that the cluster had when the process joined
}

// Files are what the cluster knows of its members' files.
type Files struct {
	Carriers []Carrier
	Versions []spec.Version // that are kept, the latest first; at least one
	Settled  string         // the digest of the last file that all members carried, and that needed nothing more; empty: none is recorded
	Retimed  string         // the digest that the settled file has with the cluster's present timing; empty if that is not known
}

// A FileCode says what the files ask for.
type FileCode uint8

// The codes.
const (
	Nothing FileCode = iota
	Settle           // all carry a file that is applied, or that a later apply has overtaken: record it as Settled
	Partial          // some admitted members carry a new file
	Apply            // all carry a new file
	Unknown          // all carry a file that may be new, or older than all versions that are kept
)

// A FileVerdict is a code, and the file and the members that it is about.
type FileVerdict struct {
	Code     FileCode
	Digest   string
	Carriers []string
}

// JudgeFiles tells a file that a rollout has brought from one that is merely out of date.
func JudgeFiles(f Files) FileVerdict {
	if len(f.Carriers) == 0 {
		return FileVerdict{}
	}
	first := f.Carriers[0].Digest
	if !slices.ContainsFunc(f.Carriers, func(c Carrier) bool { return c.Digest != first }) {
		return f.verdict(f.judgeCommon(first), first)
	}
	for _, c := range f.Carriers {
		if c.Admitted && c.Digest != "" && c.Digest != f.Settled && !f.wasApplied(c.Digest) && !f.overtaken(c.Digest) {
			return f.verdict(Partial, c.Digest)
		}
	}
	return FileVerdict{}
}

// judgeCommon judges the file that all members carry. An earlier version counts as new only in a rollback: when the cluster runs by
// the file that was settled since, so that no apply is undone.
func (f Files) judgeCommon(digest string) FileCode {
	allKept := f.Versions[len(f.Versions)-1].Number == 1
	switch {
	case digest == "" || digest == f.Settled:
		return Nothing
	case digest == f.Versions[0].Digest, digest == f.Retimed, f.overtaken(digest):
		return Settle
	case f.wasApplied(digest) && f.Versions[0].Digest != f.Settled:
		return Settle
	case !allKept && f.Settled == "":
		return Unknown
	default:
		return Apply
	}
}

func (f Files) wasApplied(digest string) bool {
	return slices.ContainsFunc(f.Versions, func(v spec.Version) bool { return v.Digest == digest })
}

// overtaken reports whether a version was applied after the first member with a file had joined.
func (f Files) overtaken(digest string) bool {
	return slices.ContainsFunc(f.Carriers, func(c Carrier) bool { return c.Digest == digest && c.Since < f.Versions[0].Number })
}

func (f Files) verdict(code FileCode, digest string) FileVerdict {
	v := FileVerdict{Code: code, Digest: digest}
	for _, c := range f.Carriers {
		if c.Digest == digest {
			v.Carriers = append(v.Carriers, c.Name)
		}
	}
	slices.Sort(v.Carriers)
	return v
}
