package main

import (
	"cmp"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/model"
)

// release is the name that docs/reference/compatibility.md gives this source.
const release = "0.9"

type versionJSON struct {
	Go       string `json:"go"`
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Protocol int    `json:"protocol"`
	Release  string `json:"release"`
}

func versionCommand() *cobra.Command {
	var f form
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Long:  "version prints the version of this program, its commit, its protocol and its release. Members work together if their protocol is the same.",
		Args:  noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.data() {
				return f.print(cmd.OutOrStdout(), thisBuild())
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), versionLine())
			return err
		},
	}
	formFlags(cmd, &f)
	return cmd
}

func thisBuild() versionJSON {
	version, commit := model.Build()
	return versionJSON{Go: runtime.Version(), Version: cmp.Or(version, "unknown"), Commit: cmp.Or(commit, "unknown"), Protocol: genleader.Protocol, Release: release}
}

func version() string { return thisBuild().Version }

func versionLine() string {
	b := thisBuild()
	return fmt.Sprintf("gendac %s commit %.12s protocol %d %s release %s\n", b.Version, b.Commit, b.Protocol, b.Go, b.Release)
}
