package adminserver

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

func TestThePageCallsWithTheCertificateOfItsVisitor(t *testing.T) {
	s := secured(t, &vault{}, WithUI(func(w http.ResponseWriter, r *http.Request, v Visitor) {
		fmt.Fprint(w, v.Who, ": ", v.Client.Switchover(r.Context(), "pair"))
	}))
	for access, want := range map[string]string{
		"": `<p role="alert">a certificate or a token is needed`, "viewer": "certificate viewer has viewer access", "operator": "certificate operator: <nil>",
	} {
		r, _ := http.NewRequest(http.MethodGet, s.url+admin.UIPath, nil)
		if _, body := fetch(t, s.client(t, access), r); !strings.Contains(body, want) {
			t.Errorf("access %q: got %q, want %q", access, body, want)
		}
	}
}

func TestABrowserAtTheRootIsLedToThePage(t *testing.T) {
	s := secured(t, &vault{}, WithUI(func(w http.ResponseWriter, _ *http.Request, _ Visitor) { fmt.Fprint(w, "the page") }))
	for accept, want := range map[string]string{"text/html,*/*": "the page", "*/*": "no such path"} {
		r, _ := http.NewRequest(http.MethodGet, s.url+"/", nil)
		r.Header.Set("Accept", accept)
		if _, body := fetch(t, s.client(t, "viewer"), r); !strings.Contains(body, want) {
			t.Errorf("Accept %s: got %q, want %q", accept, body, want)
		}
	}
}
