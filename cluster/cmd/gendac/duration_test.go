package main

import (
	"testing"
	"time"
)

func TestFlagsTakeTheDurationsOfASpecification(t *testing.T) {
	for text, want := range map[string]time.Duration{"365d": 365 * 24 * time.Hour, "2min": 2 * time.Minute, "90s": 90 * time.Second, "never": 0, "5": 0} {
		cmd, _, err := rootCommand().Find([]string{"token", "create"})
		if err != nil {
			t.Fatal(err)
		}
		err = cmd.ParseFlags([]string{"--valid", text})
		if got, _ := cmd.Flags().GetDuration("valid"); (err != nil) != (want == 0) || err == nil && got != want {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}
