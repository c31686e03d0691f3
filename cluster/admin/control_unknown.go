package admin

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// listedWishOut encodes a wish of a listing. Clients of release 0969cec reject the whole listing for a kind after Rebalance.
func listedWishOut(w model.Wish, allKinds bool) *adminv1.Wish {
	out := wishOut(w)
	if !allKinds && w.What > model.Rebalance {
		kindToReason(out)
	}
	return out
}

// listedWishIn decodes a wish of a listing, also one of a newer kind.
func listedWishIn(w *adminv1.Wish) (model.Wish, error) {
	if new(model.Asked).UnmarshalText([]byte(w.GetWhat())) != nil {
		kindToReason(w)
	}
	return wishIn(w)
}

func kindToReason(w *adminv1.Wish) {
	w.Reason = strings.TrimSuffix(fmt.Sprintf("its kind %q needs a newer client; %s", w.GetWhat(), w.GetReason()), "; ")
	w.What = model.NothingAsked.String()
}
