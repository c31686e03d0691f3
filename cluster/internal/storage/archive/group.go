package archive

import (
	"errors"
	"fmt"
	"io"

	"github.com/gendac/gendac/behaviours/genleader"
)

// A Group is the state of a group with a behaviour of the user's.
type Group struct {
	Name   string `json:"name"`
	Index  uint64 `json:"index"` // of its log; no broadcast in the state is later
	Term   uint64 `json:"term"`
	Voters int    `json:"voters"`
	Bytes  int64  `json:"bytes"` // of its section in a file

	Image genleader.Image `json:"-"` // can be written once
}

// sectionImage is the image of a group in a file.
type sectionImage struct{ section *io.SectionReader }

func (i sectionImage) WriteTo(w io.Writer) (int64, error) { return io.Copy(w, i.section) }

// addBehaviour adds a stored group that is no dictionary.
func (a *Archive) addBehaviour(name string, stored *genleader.Stored) error {
	image, err := stored.Image()
	if errors.Is(err, genleader.ErrUnsupported) {
		a.LeftOut = append(a.LeftOut, name)
		return nil
	}
	if err != nil {
		return fmt.Errorf("group %s: %w", name, err)
	}
	meta := stored.Snapshot.GetMetadata()
	g := Group{Name: name, Image: image, Term: max(meta.GetTerm(), stored.State.GetTerm()), Voters: len(meta.GetConfState().GetVoters())}
	err = stored.Replay(func(index uint64, _ []byte) { g.Index = index })
	a.Groups = append(a.Groups, g)
	return err
}
