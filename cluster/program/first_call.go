package program

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"github.com/gendac/gendac/actors/entity"
)

// firstCall returns a command that sends the first exposed request to an admin address, or "" if no kind exposes one.
func firstCall(kinds []*entity.Kind, addr string) string {
	for _, kind := range kinds {
		for _, request := range kind.Config.Exposed.Requests() {
			name, errName := entity.TypeName(request)
			body, errBody := json.Marshal(request)
			if errName == nil && errBody == nil && string(body) != "null" {
				quoted := strings.ReplaceAll(string(body), "'", `'\''`)
				return fmt.Sprintf("curl -d '%s' %s/v1/call/%s/some-key/%s", quoted, addr, kind.Group(), url.PathEscape(name))
			}
		}
	}
	return ""
}
