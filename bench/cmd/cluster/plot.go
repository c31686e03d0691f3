package main

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A point is one measurement, a line is those of one system in the order of units.
type (
	point struct{ x, y float64 }
	line  struct {
		name   string
		points []point
	}
)

// A growth is what a plot has from left to right.
type growth struct {
	by    string
	along func(options) []int
	of    func(result) int
}

var growths = []growth{
	{"units", func(o options) []int { return o.units }, func(r result) int { return r.Units }},
	{"members", func(o options) []int { return o.members }, func(r result) int { return r.Members }},
}

// plot draws how the time grows until all units of a lost member are active elsewhere.
func plot(dir string, g growth, results []result) (string, error) {
	var lines []line
	for _, r := range results {
		for _, c := range r.Causes {
			name := r.System + ", " + c.Cause
			i := slices.IndexFunc(lines, func(l line) bool { return l.name == name })
			if i < 0 {
				i, lines = len(lines), append(lines, line{name: name})
			}
			lines[i].points = append(lines[i].points, point{float64(g.of(r)), c.All})
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	file := filepath.Join(dir, g.by+"-"+time.Now().Format("20060102-150405")+".svg")
	return file, os.WriteFile(file, []byte(svg("ms until all units of a lost member are active elsewhere, by "+g.by, lines)), 0o644)
}

const (
	width, height = 800, 500
	margin        = 70
)

var colours = []string{"#1f77b4", "#d62728", "#2ca02c", "#ff7f0e", "#9467bd", "#8c564b"}

// svg draws lines over two logarithmic axes, with a grid at the powers of ten.
func svg(title string, lines []line) string {
	x, y := axisOf(lines, func(p point) float64 { return p.x }), axisOf(lines, func(p point) float64 { return p.y })
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="13">`+"\n", width, height)
	fmt.Fprintf(&b, `<rect width="%d" height="%d" fill="white"/><text x="%d" y="25">%s</text>`+"\n", width, height, margin, title)
	for p := x.low; p <= x.high; p++ {
		at := x.at(math.Pow10(p), margin, width-margin)
		fmt.Fprintf(&b, `<path d="M%.1f %dV%d" stroke="#ddd"/><text x="%.1f" y="%d" text-anchor="middle">%g</text>`+"\n",
			at, margin, height-margin, at, height-margin+20, math.Pow10(p))
	}
	for p := y.low; p <= y.high; p++ {
		at := y.at(math.Pow10(p), height-margin, margin)
		fmt.Fprintf(&b, `<path d="M%d %.1fH%d" stroke="#ddd"/><text x="%d" y="%.1f" text-anchor="end">%g</text>`+"\n",
			margin, at, width-margin, margin-8, at+4, math.Pow10(p))
	}
	for i, l := range lines {
		colour := colours[i%len(colours)]
		var path []string
		for _, p := range l.points {
			px, py := x.at(p.x, margin, width-margin), y.at(p.y, height-margin, margin)
			path = append(path, fmt.Sprintf("%.1f,%.1f", px, py))
			fmt.Fprintf(&b, `<circle cx="%.1f" cy="%.1f" r="4" fill="%s"/>`+"\n", px, py, colour)
		}
		fmt.Fprintf(&b, `<polyline points="%s" fill="none" stroke="%s" stroke-width="2"/>`+"\n", strings.Join(path, " "), colour)
		fmt.Fprintf(&b, `<text x="%d" y="%d" fill="%s">%s</text>`+"\n", margin+10, margin+18*(i+1), colour, l.name)
	}
	return b.String() + "</svg>\n"
}

// An axis goes from one power of ten to another.
type axis struct{ low, high int }

func axisOf(lines []line, of func(point) float64) axis {
	a := axis{math.MaxInt, math.MinInt}
	for _, l := range lines {
		for _, p := range l.points {
			exponent := math.Log10(max(of(p), 1)) // what is less than one is drawn as one
			a.low, a.high = min(a.low, int(math.Floor(exponent))), max(a.high, int(math.Ceil(exponent)))
		}
	}
	if a.low >= a.high {
		a.high = a.low + 1
	}
	return a
}

// at is where a value lies between two ends of the picture.
func (a axis) at(value float64, from, to int) float64 {
	share := (math.Log10(max(value, 1)) - float64(a.low)) / float64(a.high-a.low)
	return float64(from) + share*float64(to-from)
}
