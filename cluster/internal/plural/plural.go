// Package plural writes a number with the words that agree with it.
package plural

import "fmt"

type integer interface {
	~int | ~int32 | ~int64 | ~uint32 | ~uint64
}

// Of returns "1 unit" or "2 units", for a noun whose plural ends in an added s.
func Of[N integer](n N, noun string) string { return Either(n, noun, noun+"s") }

// Either returns the number with one of two phrases: "1 entry is" or "2 entries are".
func Either[N integer](n N, one, several string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, several)
}
