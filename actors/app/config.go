package app

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// A Config is the configuration of one instance from the specification, as the text of a JSON object. It is immutable, and the empty
// one has no keys. A test can write it as a literal:
//
//	ctx, leave := app.Enter(app.Entry{Config: `{"limit": 5}`})
type Config string

// String returns the JSON object.
func (c Config) String() string {
	if c == "" {
		return "{}"
	}
	return string(c)
}

// Decode stores the configuration in the value that v points to, as encoding/json does. Fields that it does not name keep their
// values, so set your defaults first. An unknown key is an error, since it may be misspelled.
func (c Config) Decode(v any) error {
	d := json.NewDecoder(strings.NewReader(c.String()))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("app: the configuration does not fit %T: %w", v, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errors.New("app: the configuration is more than one JSON object")
	}
	return nil
}

// ErrRestart is returned by ConfigChanged to ask for a restart with the new configuration. It is no failure. A standby restarts at
// once. An active keeps running until its turn in the group's rolling restart.
var ErrRestart = errors.New("app: the instance has to start again")

// A Reconfigurer is an App that takes a new configuration while it runs, in either role. Any other App is restarted instead, as
// after ErrRestart.
type Reconfigurer interface {
	// ConfigChanged is called once Context.Config returns the new configuration. After an error the former one is restored, and the
	// instance restarts as after ErrRestart, so that Start can report what is wrong. A panic is a crash. It may take as long as Start.
	ConfigChanged(ctx *Context, c ConfigChange) error
}

// A ConfigChange lists the keys in which a configuration differs from the previous one. Each list is sorted.
type ConfigChange struct {
	Changed, New, Removed []string
}

// Reconfigure gives a running instance another configuration, and tells it. An error is ErrRestart: it goes on with the former one.
// Controllers call it, and so do tests of applications.
func Reconfigure(a App, ctx *Context, to Config) error {
	was := ctx.Config()
	if was == to {
		return nil
	}
	told, wants := a.(Reconfigurer)
	if !wants {
		return ErrRestart
	}
	change, err := difference(was, to)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRestart, err)
	}
	ctx.config.Store(&to)
	err = told.ConfigChanged(ctx, change)
	if err == nil {
		return nil
	}
	ctx.config.Store(&was)
	if errors.Is(err, ErrRestart) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrRestart, err)
}

func difference(was, now Config) (c ConfigChange, err error) {
	var before, after map[string]json.RawMessage
	if err := errors.Join(was.Decode(&before), now.Decode(&after)); err != nil {
		return c, err
	}
	for _, key := range slices.Sorted(maps.Keys(after)) {
		switch value, had := before[key]; {
		case !had:
			c.New = append(c.New, key)
		case string(value) != string(after[key]):
			c.Changed = append(c.Changed, key)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(before)) {
		if _, has := after[key]; !has {
			c.Removed = append(c.Removed, key)
		}
	}
	return c, nil
}
