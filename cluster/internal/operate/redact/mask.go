// Package redact replaces secrets by *** in support bundles and in what viewers read.
package redact

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Rule says what a Masker does, for whoever sends a bundle and whoever reads it.
const Rule = `Secrets are replaced by ***:
- all values below "env", and the bytes that applications hand over;
- all values of fields, variables and flags whose name has secret, passw, passphrase, pwd, token, credential, cookie or bearer in it, ends
  in key, keys, dsn or authorization, or is pass, auth or pin, wherever they stand: in texts and command lines, too;
- passwords in URLs, what follows Bearer or Basic, private keys, and tokens of gendac;
- each of these values of 6 bytes or more, except those below "env", wherever else it occurs.
A secret under another name is not found: look through the files before you send them.
`

const (
	mask        = "***"
	leastSecret = 6 // bytes of a value that is looked for elsewhere; a shorter one would be found in too much
)

// nameOfSecret is a name that says so, in texts.
const nameOfSecret = `[\w.-]*(?:secret|passw|passphrase|pwd|token|credential|cookie|bearer|key|keys|dsn|authorization|\bpass|\bauth|\bpin)`

// secretTexts find secrets in texts, as their last group.
var secretTexts = []*regexp.Regexp{
	regexp.MustCompile(`://[^/\s:@]*:([^\s/]+)@`),
	regexp.MustCompile(`(?i)\b(?:bearer|basic)\s+([\w.~+/=-]{8,})`),
	regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----(.*?)(?:-----END|$)`),
	regexp.MustCompile(`\b[\w-]+\.([\w-]{43})\b`),
	regexp.MustCompile(`(?i)` + nameOfSecret + `[\w.-]*["']?\s*[=:]\s*["']?([^\s"',;&]+)`),
	regexp.MustCompile(`(?i)--?` + nameOfSecret + `[\w.-]*\s+["']?([^\s"',;&-][^\s"',;&]*)`),
}

// isSecret says whether a field of that name has a secret.
func isSecret(name string) bool {
	name = strings.ToLower(strings.NewReplacer("_", "", "-", "", ".", "", " ", "").Replace(name))
	has := func(part string) bool { return strings.Contains(name, part) }
	ends := func(part string) bool { return strings.HasSuffix(name, part) }
	return slices.ContainsFunc([]string{"secret", "passw", "passphrase", "pwd", "token", "credential", "cookie", "bearer"}, has) ||
		slices.ContainsFunc([]string{"key", "keys", "dsn", "authorization"}, ends) || slices.Contains([]string{"pass", "auth", "pin"}, name)
}

// A Masker takes secrets out of values that are made of what JSON has. It has to see all of them before it replaces the first one, because
// what is a secret in one is one in the others.
type Masker struct {
	secrets map[string]bool
	all     *strings.Replacer
}

// hidden says why a value is a secret.
type hidden int

const (
	visible hidden = iota
	private        // it is replaced where it stands
	secret         // and wherever else it occurs
)

// Learn returns a Masker that knows the secrets of all values.
func Learn(values []any) *Masker {
	m := &Masker{secrets: map[string]bool{}, all: strings.NewReplacer()}
	for _, v := range values {
		m.clean(v, visible)
	}
	var pairs []string
	for _, s := range slices.SortedFunc(maps.Keys(m.secrets), func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }) {
		for _, form := range []string{s, url.QueryEscape(s), url.PathEscape(s), base64.StdEncoding.EncodeToString([]byte(s))} {
			pairs = append(pairs, form, mask)
		}
	}
	m.all = strings.NewReplacer(pairs...)
	return m
}

// Clean returns a value without secrets.
func (m *Masker) Clean(v any) any { return m.clean(v, visible) }

// Text is Clean for a text.
func (m *Masker) Text(text string) string { return m.text(text, visible) }

func (m *Masker) clean(v any, as hidden) any {
	switch v := v.(type) {
	case map[string]any:
		clean := make(map[string]any, len(v))
		for name, inner := range v {
			clean[m.all.Replace(name)] = m.field(name, inner, as)
		}
		return clean
	case []any:
		clean := make([]any, len(v))
		for i, inner := range v {
			clean[i] = m.clean(inner, max(as, afterFlag(v, i)))
		}
		return clean
	case string:
		return m.text(v, as)
	case json.Number:
		if as != visible {
			return m.text(v.String(), as)
		}
	}
	return v
}

func (m *Masker) field(name string, v any, as hidden) any {
	switch {
	case isSecret(name):
		as = secret
	case strings.EqualFold(name, "handover"), strings.EqualFold(name, "handovers"):
		return nil // bytes of an application, which nobody needs to take its steps again
	case strings.EqualFold(name, "env"):
		as = max(as, private)
	}
	return m.clean(v, as)
}

// afterFlag says whether an argument is the value of the flag before it.
func afterFlag(args []any, i int) hidden {
	if i == 0 {
		return visible
	}
	if flag, is := args[i-1].(string); is && strings.HasPrefix(flag, "-") && !strings.Contains(flag, "=") && isSecret(flag) {
		return secret
	}
	return visible
}

func (m *Masker) text(text string, as hidden) string {
	switch {
	case text == "":
		return text
	case as == secret:
		m.learn(text)
		return mask
	case as == private:
		return mask
	}
	if before, inner, is := jsonIn(text); is {
		clean, err := json.Marshal(m.clean(inner, visible))
		if err != nil {
			return mask
		}
		return before + string(clean)
	}
	for _, pattern := range secretTexts {
		text = m.found(pattern, text)
	}
	return m.all.Replace(text)
}

// found replaces what a pattern finds.
func (m *Masker) found(pattern *regexp.Regexp, text string) string {
	var clean strings.Builder
	done := 0
	for _, at := range pattern.FindAllStringSubmatchIndex(text, -1) {
		from, to := at[len(at)-2], at[len(at)-1]
		if text[from:to] != mask {
			m.learn(text[from:to])
		}
		clean.WriteString(text[done:from])
		clean.WriteString(mask)
		done = to
	}
	clean.WriteString(text[done:])
	return clean.String()
}

func (m *Masker) learn(text string) {
	if len(text) >= leastSecret {
		m.secrets[text] = true
	}
}

// jsonIn is the object or list that a text is, or that an event of a journal gives an instance as its configuration.
func jsonIn(text string) (before string, v any, is bool) {
	body := strings.TrimPrefix(text, "configure ")
	if body == "" || body[0] != '{' && body[0] != '[' || !json.Valid([]byte(body)) {
		return "", nil, false
	}
	v, err := Decode([]byte(body))
	return text[:len(text)-len(body)], v, err == nil
}

// Decode reads JSON without losing digits.
func Decode(text []byte) (v any, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	err = d.Decode(&v)
	return v, err
}
