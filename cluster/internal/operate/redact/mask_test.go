package redact

import "testing"

// TestWhatLooksLikeASecret, and what does not.
func TestWhatLooksLikeASecret(t *testing.T) {
	for text, want := range map[string]string{
		"pair: redundancy-lost: b1 is silent":                                      "pair: redundancy-lost: b1 is silent",
		"serve --level debug --token abc --color":                                  "serve --level debug --token *** --color",
		"PGPASSWORD=x psql":                                                        "PGPASSWORD=*** psql",
		`{"user":"ann","db_password":"x","n":1.0}`:                                 `{"db_password":"***","n":1.0,"user":"ann"}`,
		"http://host:80/path":                                                      "http://host:80/path",
		"amqp://u:p@host":                                                          "amqp://u:***@host",
		"ci.0123456789012345678901234567890123456789abc was revoked":               "ci.*** was revoked",
		"-----BEGIN EC PRIVATE KEY-----\nabc\ndef\n-----END EC PRIVATE KEY-----\n": "-----BEGIN EC PRIVATE KEY-----***-----END EC PRIVATE KEY-----\n",
		"-----BEGIN PRIVATE KEY-----\nabc":                                         "-----BEGIN PRIVATE KEY-----***",
	} {
		if got := Learn([]any{text}).text(text, visible); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
