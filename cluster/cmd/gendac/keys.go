package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
)

func keysCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "keys",
		Short: "List and delete the keys of entities",
		Long:  `keys works on the keys of a group of entities, in whichever store it uses. A viewer may list them.`,
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(keysList(), keysDelete())
	return cmd
}

func keysList() *cobra.Command {
	var f askFlags
	var limit int
	cmd := &cobra.Command{
		Use:     "list GROUP [PREFIX]",
		Short:   "List the keys that have state",
		Long:    `list prints the keys that have stored state, one a line, in the order of their bytes. It starts no entity.`,
		Example: "  gendac keys list orders 2026-",
		Args:    named("GROUP", cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cmp.Or(f.check(cmd), checkListLimit(cmd, limit)); err != nil {
				return err
			}
			return failed(cmd, printKeys(cmd, f, args[0], keyOfArgument(cmp.Or(args[1:]...)), limit))
		},
	}
	f.register(cmd)
	cmd.Flags().IntVar(&limit, "limit", 1000, "how many to print at most; 0 for all")
	return cmd
}

func printKeys(cmd *cobra.Command, f askFlags, group, prefix string, limit int) error {
	client, release := order(f.addr, "").Keeping()
	defer release()
	for cursor, printed := "", 0; ; {
		ctx, cancel := f.bounded(cmd)
		keys, next, err := client.EntityKeys(ctx, group, prefix, cursor, pageFor(limit))
		cancel()
		if err != nil {
			return err
		}
		for _, key := range keys {
			if limit > 0 && printed == limit {
				fmt.Fprintf(cmd.ErrOrStderr(), "more than %s match: --limit 0 lists all\n", plural.Of(limit, "key"))
				return nil
			}
			if err := printKey(cmd.OutOrStdout(), f.form, key); err != nil {
				return err
			}
			printed++
		}
		if cursor = next; cursor == "" {
			return nil
		}
	}
}

func printKey(out io.Writer, f form, key string) error {
	if f.data() {
		return f.item(out, map[string]string{"key": admin.KeyText(key)})
	}
	_, err := fmt.Fprintln(out, shown(key))
	return err
}

// keyOfArgument takes the key of an entity as printKey prints it. Any other text is the key itself.
func keyOfArgument(text string) string {
	if key, err := strconv.Unquote(text); err == nil && shown(key) == text {
		return key
	}
	return text
}

func keysDelete() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "delete GROUP KEY",
		Short: "Erase the state and the reminders of a key",
		Long: `delete stops the key's actor, and erases its state, its reminders to itself, and the contents of its remembered replies. It
also works if the actor cannot start. Messages from other keys stay, and the next message starts the key without state.
"gendac entity GROUP KEY" shows beforehand what there is.`,
		Example: `  gendac keys delete wallets ann --reason "account closed"`,
		Args:    named("GROUP KEY", cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (deletedJSON, error) {
				existed, err := c.DeleteEntity(ctx, args[0], keyOfArgument(args[1]))
				return deletedJSON{Existed: existed}, err
			}, func(out io.Writer, d deletedJSON) error {
				if f.form.data() {
					return f.form.print(out, d)
				}
				result := "is deleted"
				if !d.Existed {
					result = "had no state and no reminders"
				}
				_, err := fmt.Fprintf(out, "%s of %s %s\n", shown(keyOfArgument(args[1])), args[0], result)
				return err
			})
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	return cmd
}

type deletedJSON struct {
	Existed bool `json:"existed"`
}
