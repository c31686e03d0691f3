package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
)

// migrateFlags are the flags of gendac migrate.
type migrateFlags struct {
	askFlags
	to            string
	move          entity.Move
	abort, noWait bool
}

func migrateCommand() *cobra.Command {
	var f migrateFlags
	cmd := &cobra.Command{
		Use:   "migrate [GROUP...] [--to store|dictionary | --abort]",
		Short: "Move groups of entities between the dictionary and their store",
		Long: `migrate moves groups of entities, or all of them, with their state, replies and durable messages, and waits until that is done. The
groups need Config.Store and Config.Movable. They are copied while they work, and calls wait only for the last pass. The members carry
the move out, also after a crash or when this command has ended; the same command waits for it again. Groups that exchange durable
messages have to move together. Without --to and --abort, it prints the latest move.`,
		Example: "  gendac migrate --to store\n  gendac migrate wallets orders --to dictionary\n  gendac migrate --abort",
		RunE: func(cmd *cobra.Command, groups []string) error {
			f.move.Groups, f.move.ToStore = groups, f.to == "store"
			if err := f.checkMove(cmd); err != nil {
				return err
			}
			return failed(cmd, f.migrate(cmd))
		},
	}
	f.register(cmd)
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().StringVar(&f.to, "to", "", "where the groups go: store or dictionary")
	cmd.Flags().DurationVar(&f.move.MaxPause, "max-pause", 4*time.Second, "how long calls may wait for the last pass")
	cmd.Flags().BoolVar(&f.move.Replace, "replace", false, "erase what the target already has of these groups")
	cmd.Flags().BoolVar(&f.move.Adopt, "adopt", false, "after a restore from before a move: use the store's newer state, and erase the dictionary's")
	cmd.Flags().BoolVar(&f.abort, "abort", false, "leave the groups where they are, and erase what was copied")
	cmd.Flags().BoolVar(&f.noWait, "no-wait", false, "return once the members have the order")
	return cmd
}

func (f *migrateFlags) checkMove(cmd *cobra.Command) error {
	describesMove := len(f.move.Groups) > 0 || f.move.Replace || cmd.Flags().Changed("max-pause")
	switch {
	case f.to != "" && f.to != "store" && f.to != "dictionary":
		return usage("%s: --to %q: want store or dictionary", words(cmd), f.to)
	case f.move.Adopt && (f.to != "store" || f.move.Replace):
		return usage("%s: --adopt needs --to store, and excludes --replace", words(cmd))
	case f.abort && (f.to != "" || describesMove):
		return usage("%s: --abort ends the present move, and takes no groups, --to, --replace or --max-pause", words(cmd))
	case f.to == "" && describesMove:
		return usage("%s: say where the groups go: --to store or --to dictionary", words(cmd))
	case f.move.MaxPause <= 0:
		return usage("%s: --max-pause %s: want more than 0s", words(cmd), f.move.MaxPause)
	}
	return f.check(cmd)
}

func (f *migrateFlags) migrate(cmd *cobra.Command) error {
	c := order(f.addr, f.reason)
	ask := c.LatestMigration
	switch {
	case f.abort:
		ask = c.AbortMigration
	case f.to != "":
		ask = func(ctx context.Context) (entity.MoveStatus, error) { return c.StartMigration(ctx, f.move) }
	}
	ctx, cancel := f.bounded(cmd)
	defer cancel()
	s, err := ask(ctx)
	if err != nil {
		return err
	}
	waits := (f.abort || f.to != "") && !f.noWait
	if waits {
		if s, err = f.await(cmd, c, s); err != nil {
			return err
		}
	}
	if err := whole(f.form, printMigration)(cmd.OutOrStdout(), migrationJSONOf(s)); err != nil {
		return err
	}
	if waits && !f.abort && s.Why != "" {
		return errors.New("the groups have not moved")
	}
	return nil
}

const (
	migrationPoll    = 100 * time.Millisecond
	migrationSilence = time.Minute // of the member that is asked, after which the command gives up
)

// await returns the status in which a move has ended. It prints the steps before that on the standard error.
func (f *migrateFlags) await(cmd *cobra.Command, c admin.Client, s entity.MoveStatus) (entity.MoveStatus, error) {
	for shown, heard := "", time.Now(); !s.Ended; {
		if line := migrationJSONOf(s).progress(); line != shown && !f.form.data() {
			shown = line
			fmt.Fprintln(cmd.ErrOrStderr(), line)
		}
		select {
		case <-time.After(migrationPoll):
		case <-cmd.Context().Done():
			return s, errors.New("interrupted; the move goes on")
		}
		ctx, cancel := f.bounded(cmd)
		latest, err := c.LatestMigration(ctx)
		cancel()
		switch {
		case err == nil && latest.Began.Equal(s.Began):
			s, heard = latest, time.Now()
		case err == nil:
			return s, errors.New("another move has begun since")
		case time.Since(heard) > migrationSilence:
			return s, fmt.Errorf("the move goes on; ask another member: %w", err)
		}
	}
	return s, nil
}

// migrationJSON is a move as data has it.
type migrationJSON struct {
	Groups  []string  `json:"groups,omitempty"`
	To      string    `json:"to,omitempty"`
	Phase   string    `json:"phase"`
	Began   time.Time `json:"began,omitzero"`
	Items   int       `json:"items"`
	Pause   string    `json:"pause,omitempty"`
	Why     string    `json:"why,omitempty"`
	Problem string    `json:"problem,omitempty"`
}

func migrationJSONOf(s entity.MoveStatus) migrationJSON {
	m := migrationJSON{Groups: s.Groups, Phase: s.Phase, Began: s.Began, Items: s.Items, Why: s.Why, Problem: s.Problem}
	switch {
	case s.ToStore:
		m.To = "store"
	case s.Phase != "":
		m.To = "dictionary"
	}
	if s.Pause > 0 {
		m.Pause = s.Pause.Round(time.Millisecond).String()
	}
	return m
}

func (m migrationJSON) progress() string {
	line := fmt.Sprintf("%s to the %s: %s", strings.Join(m.Groups, ", "), m.To, m.Phase)
	switch {
	case m.Why != "":
		line += ": " + m.Why
	case m.Pause != "":
		line += fmt.Sprintf("; items: %d; pause: %s", m.Items, m.Pause)
	case m.Items > 0:
		line += fmt.Sprintf("; items: %d", m.Items)
	}
	if m.Problem != "" {
		line += "; trying again after: " + m.Problem
	}
	return line
}

func printMigration(out io.Writer, m migrationJSON) error {
	line := m.progress()
	if m.Phase == "" {
		line = "no group has been moved"
	}
	_, err := fmt.Fprintln(out, line)
	return err
}
