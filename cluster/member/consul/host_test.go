package consul

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestARefusedQuestionForTheAddressNamesTheRight(t *testing.T) {
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "Permission denied", http.StatusForbidden)
	}))
	defer agent.Close()
	_, err := newConfig(agent.URL, nil).Host(t.Context())
	if text := fmt.Sprint(err); !strings.Contains(text, "give the token agent:read") || !strings.HasSuffix(text, "Permission denied") {
		t.Error(err)
	}
}
