package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"text/tabwriter"
	"time"
)

// A report is what one call of the command came to.
type report struct {
	Title   string       `json:"title"`
	Command string       `json:"command"`
	Taken   time.Time    `json:"taken"`
	Machine machine      `json:"machine"`
	Results []result     `json:"results,omitempty"`
	Virtual []projection `json:"virtual,omitempty"`
}

// A machine is where the figures come from.
type machine struct {
	System string `json:"system"`
	CPU    string `json:"cpu"`
	Cores  int    `json:"cores"`
	Load   string `json:"load"` // the average of the last minute, when the run began
	Go     string `json:"go"`
}

func machineHere() machine {
	m := machine{System: runtime.GOOS + "/" + runtime.GOARCH, Cores: runtime.NumCPU(), Go: runtime.Version(), Load: "unknown"}
	if text, err := os.ReadFile("/proc/loadavg"); err == nil {
		m.Load, _, _ = strings.Cut(string(text), " ")
	}
	text, _ := os.ReadFile("/proc/cpuinfo") // where there is none, the line says less
	for line := range strings.Lines(string(text)) {
		if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
			m.CPU = strings.TrimSpace(value)
			break
		}
	}
	return m
}

func (m machine) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s, %d cores %s", m.System, m.Cores, m.CPU)) + ", " + m.Go + ", load " + m.Load
}

// A sheet is one table.
type sheet struct {
	heads []string
	Rows  [][]string
}

// sheets are the tables of a report that have any rows.
func (r report) sheets() (all []sheet) {
	for _, s := range []sheet{outageSheet(r.Results), gapSheet(r.Results), costSheet(r.Results), churnSheet(r.Results), virtualSheet(r.Virtual)} {
		if len(s.Rows) > 0 {
			all = append(all, s)
		}
	}
	return all
}

// outageSheet has one row for each cause, with the ratio to gendac's time until all units are active elsewhere.
func outageSheet(results []result) sheet {
	s := sheet{heads: []string{"members", "units", "system", "cause", "times", "outages", "p50 ms", "p90 ms", "p99 ms", "max ms", "all elsewhere ms", "standbys ms", "of gendac"}}
	ours := map[string]float64{}
	for _, r := range results {
		for _, c := range r.Causes {
			key := fmt.Sprint(r.Members, r.Units, c.Cause)
			if r.System == gendacName {
				ours[key] = c.All
			}
			s.Rows = append(s.Rows, []string{
				fmt.Sprint(r.Members), fmt.Sprint(r.Units), r.System, c.Cause, fmt.Sprint(c.Times), fmt.Sprint(c.Units),
				short(c.P50), short(c.P90), short(c.P99), short(c.Max), short(c.All), short(c.Whole), ratio(c.All, ours[key]),
			})
		}
	}
	return s
}

func costSheet(results []result) sheet {
	s := sheet{heads: []string{
		"members", "units", "system", "first start ms", "actives", "idle CPU %", "busy CPU %", "instances", "heap per member MB", "heap per unit kB",
		"log entries per outage", "overlaps", "needless outages", "leases lost",
	}}
	for _, r := range results {
		s.Rows = append(s.Rows, []string{
			fmt.Sprint(r.Members), fmt.Sprint(r.Units), r.System, short(r.FirstStart), shares(r.Actives), short(r.IdleCPU), short(r.BusyCPU), fmt.Sprint(r.Instances),
			short(r.Heap / 1e6), short(r.HeapPerUnit / 1e3), short(r.Writes), fmt.Sprint(r.Overlaps), fmt.Sprint(r.Needless), fmt.Sprint(r.Lapses),
		})
	}
	return s
}

func virtualSheet(all []projection) sheet {
	s := sheet{heads: []string{
		"members", "units", "plan all ms", "new leader ms", "member lost ms", "one report ms", "first start ms", "units moved", "elsewhere p50 ms", "max ms",
		"CPU ms", "records per unit", "bytes per unit", "heap MB",
	}}
	for _, p := range all {
		s.Rows = append(s.Rows, []string{
			fmt.Sprint(p.Members), fmt.Sprint(p.Units), short(p.PlanAll), short(p.PlanNew), short(p.PlanLost), short(p.PlanReport), short(p.FirstStart),
			fmt.Sprint(p.Moved), short(p.Elsewhere), short(p.Longest), short(p.CPU), short(p.Records), short(p.Bytes), short(p.Heap / 1e6),
		})
	}
	return s
}

// shares lists how many units each member is active for, if the members are few enough.
func shares(actives []int) string {
	if len(actives) <= 5 {
		return strings.Trim(fmt.Sprint(actives), "[]")
	}
	least, most := actives[0], actives[0]
	for _, n := range actives {
		least, most = min(least, n), max(most, n)
	}
	return fmt.Sprintf("%d to %d", least, most)
}

// short has three digits that mean something, or all before the point.
func short(x float64) string {
	switch {
	case x == 0:
		return "-"
	case x >= 100:
		return fmt.Sprintf("%.0f", x)
	case x >= 10:
		return fmt.Sprintf("%.1f", x)
	case x < 0.1:
		return fmt.Sprintf("%.3f", x)
	default:
		return fmt.Sprintf("%.2f", x)
	}
}

func ratio(x, ours float64) string {
	if ours == 0 || x == ours {
		return "-"
	}
	return fmt.Sprintf("%.2f", x/ours)
}

// print writes a report for a terminal.
func (r report) print(out io.Writer) error {
	fmt.Fprintf(out, "\n%v\n", r.Machine)
	var problems []error
	for _, s := range r.sheets() {
		fmt.Fprintln(out)
		w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
		for _, row := range append([][]string{s.heads}, s.Rows...) {
			fmt.Fprintln(w, strings.Join(row, "\t")+"\t")
		}
		problems = append(problems, w.Flush())
	}
	return errors.Join(problems...)
}
