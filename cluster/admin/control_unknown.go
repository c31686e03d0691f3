package admin

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// listedWishIn decodes a wish of a listing, also one of a newer kind.
func listedWishIn(w *adminv1.Wish) (model.Wish, error) {
	if new(model.Asked).UnmarshalText([]byte(w.GetWhat())) != nil {
		w.Reason = strings.TrimSuffix(fmt.Sprintf("its kind %q needs a newer client; %s", w.GetWhat(), w.GetReason()), "; ")
		w.What = model.NothingAsked.String()
	}
	return wishIn(w)
}
