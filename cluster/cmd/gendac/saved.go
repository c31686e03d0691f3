package main

import (
	"encoding/json"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/gdict"
)

// unsaved are the records that a saved view does not need: hashes of tokens, and who has given which orders.
var unsaved = []string{admin.ReservedKeys + "token/", admin.ReservedKeys + "call/"}

// saveView writes what the member that is asked knows of the cluster into a file, for "gendac plan --saved".
func saveView(cmd *cobra.Command, f askFlags, name string) error {
	ctx, cancel := f.bounded(cmd)
	defer cancel()
	view := node.SavedView{At: time.Now(), Records: map[string][]byte{}}
	_, err := order(f.addr, "").Dict().List(ctx, gdict.Range{Prefix: admin.ReservedKeys}, gdict.Local, false, func(e gdict.Entry) error {
		for _, prefix := range unsaved {
			if strings.HasPrefix(e.Key, prefix) {
				return nil
			}
		}
		view.Records[e.Key] = e.Value
		return nil
	})
	if err != nil {
		return failed(cmd, err)
	}
	o, err := order(f.addr, "").Overview(ctx, admin.Selection{})
	if err != nil {
		return failed(cmd, err)
	}
	for _, m := range o.Status.Members {
		if m.Voter {
			view.Voters = append(view.Voters, m.Name)
		}
	}
	return putWhole(name, func(part *os.File) error { return json.NewEncoder(part).Encode(view) })
}

// foreseeSaved asks a file instead of a member.
func foreseeSaved(name string, what admin.Supposition) (o admin.Outlook, err error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return o, usage("--saved: %w", err)
	}
	var view node.SavedView
	if err := json.Unmarshal(text, &view); err != nil {
		return o, usage("--saved %s: no file of \"gendac status --save\": %w", name, err)
	}
	return view.Foresee(what)
}
