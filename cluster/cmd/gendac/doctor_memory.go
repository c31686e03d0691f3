package main

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
)

// describeMemory returns one line for each set of members with the same memory.
func describeMemory(members []admin.Checkup) (lines []string) {
	const mostNamed = 5
	var texts []string
	names := map[string][]string{}
	for _, c := range members {
		m := c.Memory
		if m.Bytes == 0 {
			continue
		}
		text := fmt.Sprintf("%d MiB (%s); dictionary %d, live entities %d, waiting messages %d, a leader behaviour's state %d",
			m.Bytes>>20, m.Source, m.Dictionary>>20, m.Entities>>20, m.Waiting>>20, m.State>>20)
		if names[text] == nil {
			texts = append(texts, text)
		}
		names[text] = append(names[text], c.Member)
	}
	for _, text := range texts {
		who := strings.Join(names[text], ", ")
		if more := len(names[text]) - mostNamed; more > 0 {
			who = fmt.Sprintf("%s and %d more", strings.Join(names[text][:mostNamed], ", "), more)
		}
		lines = append(lines, "memory of "+who+": "+text)
	}
	return lines
}
