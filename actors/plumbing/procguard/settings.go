package procguard

import "encoding/json"

// Settings are what the command's process takes on before it becomes the command. They travel as an argument of the guard.
type Settings struct {
	User   *Identity `json:"user,omitempty"`
	Umask  *int      `json:"umask,omitempty"`
	Limits Limits    `json:"limits"`
}

// An Identity is a user. Name and Home are for the environment, which the member makes.
type Identity struct {
	UID    int   `json:"uid"`
	GID    int   `json:"gid"`
	Groups []int `json:"groups"`

	Name string `json:"-"`
	Home string `json:"-"`
}

// None reports whether the command runs as its guard does.
func (s Settings) None() bool { return s.User == nil && s.Umask == nil && s.Limits == Limits{} }

func (s Settings) String() string {
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // numbers only
	}
	return string(text)
}

// Limits are the fields of osproc.Limits.
type Limits struct {
	NoFile *uint64
	NProc  *uint64
	Memory *uint64
	Core   *uint64
}
