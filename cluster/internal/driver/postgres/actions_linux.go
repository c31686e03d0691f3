package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/spec"
)

func init() { driver.Serve("postgres", run) }

// A request goes from a hook to the keeper. After an upgrade in maintenance the two are of different releases: only add fields.
type request struct {
	Action string
	Active recipe.Activation // for promote, follow and reclone
	Stored string            // for probe: the synchronous standby that the cluster has on record

	Member     string         // for reclone: whose database is meant
	Begun      bool           // for probe: the unit has had an active
	Unrecorded bool           // for probe: the cluster has no record of any data
	Told       *driver.Reload // for probe: the latest reloadable settings; nil: this probe is told none
	Database   string         // for promote: see recipe.Database
	Forced     bool           // for promote
	Start      string         // for promote: the kind of start
	From       string         // for promote: the member that was active before
}

type reply struct {
	Line, Error string
	Reloads     bool // the keeper reads wantedFile
}

// errNoKeeper says that nobody listens at the keeper's socket.
var errNoKeeper = errors.New("the keeper does not run")

// run does one action. The member bounds each by killing it.
func run(action string, a spec.Application) error {
	if a.Postgres == nil {
		return errors.New("the application has no field postgres")
	}
	s, err := newSite(*a.Postgres)
	if err != nil {
		return err
	}
	ctx := context.Background()
	r := request{Action: action, Active: recipe.Active(), Stored: os.Getenv("GENDAC_SYNC"), Begun: recipe.Begun()}
	switch action {
	case "run":
		ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
		defer stop()
		return keep(ctx, s, a.StartTimeout.Std())
	case "reclone":
		r.Member = recipe.Own().Member
	case "promote":
		r.Active, r.Database, r.Forced = recipe.Own(), recipe.Database(), recipe.Forced()
		r.Start, r.From = os.Getenv("GENDAC_START"), os.Getenv("GENDAC_FROM")
	}
	if action == "probe" {
		r.Unrecorded, r.Told = recipe.Database() == "", readReload(os.Getenv("GENDAC_CONFIG"))
		return s.printProbe(ctx, r)
	}
	_, err = s.call(r)
	if action != "demote" || !errors.Is(err, errNoKeeper) {
		return err
	}
	if err := s.stopStray(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, shutdownGrace) // a server removes its lock file before it exits
	defer cancel()
	_ = poll(ctx, func() (bool, error) {
		err = recipe.ConfirmEnded("postgres", s.path("data"))
		return err == nil, nil
	})
	return err
}

func (s site) printProbe(ctx context.Context, r request) error {
	answer, err := s.call(r)
	behind, unnoted := s.noteWanted(r.Told, err == nil && !answer.Reloads)
	if unnoted != nil { // a full disk must not hide the server's state
		logf("%v", unnoted)
	}
	if errors.Is(err, errNoKeeper) {
		var report recipe.Report
		report, err = s.probeUnkept(ctx, r)
		report.Diverged = recipe.Diverged(s.home())
		answer.Line = report.String()
	}
	if err != nil {
		return err
	}
	if behind && !strings.Contains(answer.Line, " reason=") {
		answer.Line += " reason=restart pending for the new settings, because an earlier release has started the server"
	}
	fmt.Println(answer.Line)
	return nil
}

func (s site) call(r request) (reply, error) {
	conn, err := net.Dial("unix", s.path("run", "keeper"))
	if errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ECONNREFUSED) {
		return reply{}, errNoKeeper
	} else if err != nil {
		return reply{}, err
	}
	defer conn.Close()
	var answer reply
	if err := errors.Join(json.NewEncoder(conn).Encode(r), json.NewDecoder(conn).Decode(&answer)); err != nil {
		return reply{}, fmt.Errorf("the keeper has not answered: %w", err)
	}
	if answer.Error != "" {
		return answer, errors.New(answer.Error)
	}
	return answer, nil
}

// answer serves one hook. What it has asked for ends with it, so a promotion does not outlive the order.
func (k *keeper) answer(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	var r request
	_ = conn.SetReadDeadline(time.Now().Add(time.Minute))
	if json.NewDecoder(io.LimitReader(conn, 1<<16)).Decode(&r) != nil {
		return
	}
	_ = conn.SetReadDeadline(time.Time{})
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, conn)
		cancel()
	}()
	answer := reply{Reloads: true}
	var err error
	switch r.Action {
	case "probe":
		var report recipe.Report
		report, err = k.probe(ctx, r)
		answer.Line = report.String()
	case "check":
		err = k.check(ctx)
	case "reclone":
		err = k.exclusively(ctx, func() error { return k.reclone(ctx, r) })
	case "follow":
		err = k.follow(r.Active)
	case "promote":
		err = k.exclusively(ctx, func() error { return k.promote(ctx, r) })
	case "demote":
		err = k.exclusively(ctx, func() error { return k.demote(ctx) })
	default:
		err = fmt.Errorf("unknown action %q", r.Action)
	}
	if err != nil {
		answer.Error = err.Error()
	}
	_ = json.NewEncoder(conn).Encode(answer) // the hook may be gone
}
