package nodecmd

import (
	"errors"
	"fmt"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A usageError is the caller's mistake: exit status 2.
type usageError struct{ error }

func usage(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// Usage returns such an error.
func Usage(format string, args ...any) error { return usage(format, args...) }

func (u usageError) Unwrap() error { return u.error }

// IsUsage says whether an error is a mistake in the command line or in the specification.
func IsUsage(err error) bool {
	var badUse usageError
	var badSpec *spec.Error
	var badMember *member.Error
	var badNode *node.Error
	var badConfig *remoting.ConfigError
	return errors.As(err, &badUse) || errors.As(err, &badSpec) || errors.As(err, &badMember) ||
		errors.As(err, &badNode) || errors.As(err, &badConfig) || errors.Is(err, admin.ErrBadRequest)
}

// Load reads a specification, and tells warn of values that are probably mistakes.
func Load(file string, warn func(string)) (*spec.Spec, error) {
	text, err := spec.ReadFile(file) // once, as it may be a pipe
	if err != nil {
		return nil, usage("%w", err)
	}
	s, err := spec.Parse(text)
	if err != nil {
		return nil, usage("%s: %w", file, err)
	}
	for _, warning := range spec.LintYAML(text) {
		warn(warning)
	}
	return s, nil
}
