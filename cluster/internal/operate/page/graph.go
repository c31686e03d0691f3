package page

import (
	_ "embed" // the picture
	"fmt"
	"html/template"
	"strings"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/admin"
)

//go:generate go run ./graph phases.svg
//go:embed phases.svg
var phases string

// A graph is the controller's table of phases, as a picture and as rows.
type graph struct {
	SVG   template.HTML
	Edges []appctrl.Edge
}

// graphOf marks the phases in which instances are, and the ways that their journals have.
func graphOf(instances []admin.Instance, journals []journal) graph {
	svg := phases
	mark := func(id, class string) {
		id = fmt.Sprintf(`id="phase-%s" class="`, id)
		if !strings.Contains(svg, id+class) {
			svg = strings.Replace(svg, id, id+class+" ", 1)
		}
	}
	for _, i := range instances {
		mark(i.Phase, "now")
	}
	for _, j := range journals {
		for _, e := range j.Entries {
			mark(e.From.String()+"_"+e.To.String(), "taken")
		}
	}
	return graph{template.HTML(svg), appctrl.Edges()}
}
