package nodecmd

import (
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
)

// capacityFlag is --capacity. It takes whole numbers, and the quantities of Kubernetes.
type capacityFlag map[string]int

// quantityUnits has what each suffix is worth. A specification counts processors in cores, and sizes in GiB.
var quantityUnits = map[string]*big.Rat{
	"m":  big.NewRat(1, 1000),
	"Ki": big.NewRat(1, 1<<20), "Mi": big.NewRat(1, 1<<10), "Gi": big.NewRat(1, 1), "Ti": big.NewRat(1<<10, 1),
	"k": big.NewRat(1e3, 1<<30), "M": big.NewRat(1e6, 1<<30), "G": big.NewRat(1e9, 1<<30), "T": big.NewRat(1e12, 1<<30),
	"": big.NewRat(1, 1),
}

var quantity = regexp.MustCompile(`^(\+?\d{1,12}(?:\.\d{1,9})?)([A-Za-z]*)$`)

// wholeAmount rounds a quantity down: what units use is whole, so a remainder has room for none.
func wholeAmount(text string) (amount int, ok bool) {
	parts := quantity.FindStringSubmatch(text)
	if parts == nil || quantityUnits[parts[2]] == nil {
		return 0, false
	}
	exact, _ := new(big.Rat).SetString(parts[1])
	exact.Mul(exact, quantityUnits[parts[2]])
	whole := new(big.Int).Quo(exact.Num(), exact.Denom())
	return int(whole.Int64()), whole.BitLen() < 32
}

// Set implements pflag.Value.
func (c *capacityFlag) Set(list string) error {
	if *c == nil {
		*c = capacityFlag{}
	}
	for pair := range strings.SplitSeq(strings.ReplaceAll(list, `"`, ""), ",") {
		name, text, _ := strings.Cut(pair, "=")
		amount, ok := wholeAmount(strings.TrimSpace(text))
		if !ok {
			return fmt.Errorf("%q: want NAME=AMOUNT, such as cpu=8, cpu=2500m or mem=32Gi", pair)
		}
		(*c)[strings.TrimSpace(name)] = amount
	}
	return nil
}

// String implements pflag.Value.
func (c *capacityFlag) String() string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(*c)) {
		pairs = append(pairs, fmt.Sprintf("%s=%d", name, (*c)[name]))
	}
	return strings.Join(pairs, ",")
}

// Type implements pflag.Value.
func (*capacityFlag) Type() string { return "stringToInt" }
