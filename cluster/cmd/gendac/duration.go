package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gendac/gendac/cluster/spec"
)

// A durationValue is a flag of pflag's that also takes what a specification takes: 365d, 2min.
type durationValue struct{ pflag.Value }

func (v durationValue) Set(text string) error {
	var d spec.Duration
	if d.UnmarshalText([]byte(text)) == nil && d != spec.Never {
		text = d.Std().String()
	}
	return v.Value.Set(text)
}

// widenDurations makes every duration flag of cmd and the commands below it a durationValue.
func widenDurations(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" {
			f.Value = durationValue{f.Value}
		}
	})
	for _, sub := range cmd.Commands() {
		widenDurations(sub)
	}
}
