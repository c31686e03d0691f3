package main

import (
	_ "embed" // the text round the figures
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"text/template"
)

//go:embed page.md
var pageText string

// writePage writes a report in Markdown from what -json has kept, a section for each file.
func writePage(files []string, out io.Writer) error {
	if len(files) == 0 {
		return errors.New("page: name the files that -json has written, in the order of their sections")
	}
	var reports []report
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		r := report{}
		if err := json.Unmarshal(text, &r); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		reports = append(reports, r)
	}
	t, err := template.New("page").Parse(pageText)
	if err != nil {
		return err
	}
	return t.Execute(out, page{Reports: reports, Aims: aimSheet(reports)})
}

// A page is what the text asks for.
type page struct {
	Reports []report
	Aims    sheet
}

// Sheets are the tables of a section.
func (r report) Sheets() []sheet { return r.sheets() }

// An aim is a bound for three members on a machine of two cores.
type aim struct {
	what  string
	units int
	most  float64
	unit  string
	of    func(result) float64 // 0: it does not say
}

var aims = []aim{
	{"outage of a single pair whose active's member is killed, p50", 1, 8, "ms", func(r result) float64 { return r.cause(causeKill).P50 }},
	{"the same, if that member led", 1, 12, "ms", func(r result) float64 { return r.cause(causeLeader).P50 }},
	{"a third of 10,000 units active elsewhere, their member killed", 10_000, 1000, "ms", func(r result) float64 {
		if m := r.cause(causeKill); m.Units <= m.Times*(r.Units/3+1) {
			return m.All
		}
		return 0 // one member had more than its share, after earlier faults
	}},
	{"processor time of an idle member, with 10,000 units", 10_000, 3, "% of a core", func(r result) float64 { return r.IdleCPU }},
	{"heap of an instance with its controller, among 10,000 of one member", 10_000, 4, "kB", func(r result) float64 { return r.HostedHeap / 1e3 }},
}

func (r result) cause(name string) moved {
	for _, c := range r.Causes {
		if c.Cause == name {
			return c
		}
	}
	return moved{}
}

// aimSheet compares the aims with the worst that any report says of them.
func aimSheet(reports []report) sheet {
	s := sheet{heads: []string{"", "aim", "measured", ""}}
	for _, a := range aims {
		worst := 0.0
		for _, r := range reports {
			for _, one := range r.Results {
				if one.System == gendacName && one.Members == 3 && one.Units == a.units {
					worst = max(worst, a.of(one))
				}
			}
		}
		if worst == 0 {
			continue
		}
		verdict := "met"
		if worst >= a.most {
			verdict = "**missed**"
		}
		s.Rows = append(s.Rows, []string{a.what, fmt.Sprintf("under %g %s", a.most, a.unit), short(worst) + " " + a.unit, verdict})
	}
	return s
}
