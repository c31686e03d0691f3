// Package keyring is not for users: it keeps what certificate files said when they were last good, and knows for whom a certificate speaks.
//
// A certificate from a file is either a member's or a user's. A member's has the member's name, see Members, or its open type, see Types.
// A user's has what the user may do with the
// admin API, see Access. One that has both is a user's, so that no user can speak for a member. For one that is derived from a secret,
// see secret.go.
package keyring

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Files are those of one certificate, in PEM. CertFile begins with the certificate; those between it and its authority follow. CAFile has the
// authorities whose certificates are accepted from others.
type Files struct{ CertFile, KeyFile, CAFile string }

// An Error says which of the Files cannot be used.
type Error struct{ Field, Path, Problem string }

// Error names the file and what is wrong with it.
func (e *Error) Error() string { return fmt.Sprintf("%s: %q: %s", e.Field, e.Path, e.Problem) }

// Poll is the time between looks at files that are watched.
const Poll = 10 * time.Second

const (
	warnBefore = 30 * 24 * time.Hour // of the end of a certificate, or in the last third of its time if that is less
	warnEvery  = 24 * time.Hour
)

// A Ring holds what the files said when they were last good. Nil is a ring without files: nothing is ever wrong with it.
type Ring struct {
	files Files
	read  func() (*Keys, error)
	now   atomic.Pointer[Keys]

	reloading sync.Mutex
	follower  func(*Keys) // may be nil
}

// Keys are what the files said.
type Keys struct {
	Cert        tls.Certificate
	Chain       []*x509.Certificate // that of Cert, which comes first
	Authorities *x509.CertPool      // empty without a CAFile: then nobody is believed
	Begin, End  time.Time           // within which the certificate can be used
	secrets     []string            // nil unless the keys were derived
	sum         [sha256.Size]byte
}

// Open reads the files. They are good if check has no objection; it may also narrow Begin and End. The errors are of type *Error, or those of
// check.
func Open(files Files, check func(*Keys) error) (*Ring, error) {
	r := &Ring{files: files, read: func() (*Keys, error) {
		keys, err := files.read()
		if err != nil {
			return nil, err
		}
		return keys, check(keys)
	}}
	_, err := r.Reload()
	return r, err
}

// IsDerived reports whether the ring is that of a secret.
func (r *Ring) IsDerived() bool { return r != nil && r.Keys().secrets != nil }

// Keys returns what the files said when they were last good.
func (r *Ring) Keys() *Keys { return r.now.Load() }

// Reload reads the files. If they are not good, an error says why, and what was read before stays in use.
func (r *Ring) Reload() (changed bool, err error) {
	if r == nil {
		return false, nil
	}
	r.reloading.Lock()
	defer r.reloading.Unlock()
	next, err := r.read()
	if err != nil {
		return false, err
	}
	before := r.now.Swap(next)
	changed = before == nil || before.sum != next.sum
	if changed && r.follower != nil {
		r.follower(next)
	}
	return changed, nil
}

// Follow calls one function with the present keys, and again after each change.
func (r *Ring) Follow(f func(*Keys)) {
	r.reloading.Lock()
	defer r.reloading.Unlock()
	r.follower = f
	f(r.Keys())
}

func (f Files) read() (*Keys, error) {
	var all [3][]byte
	for i, file := range []struct{ field, path string }{{"CertFile", f.CertFile}, {"KeyFile", f.KeyFile}, {"CAFile", f.CAFile}} {
		if file.path == "" && file.field == "CAFile" {
			continue
		}
		text, err := os.ReadFile(file.path)
		if err != nil {
			return nil, &Error{file.field, file.path, err.Error()}
		}
		all[i] = text
	}
	k := &Keys{sum: sha256.Sum256(slices.Concat(all[0], all[1], all[2])), Authorities: x509.NewCertPool()}
	var err error
	if k.Cert, err = tls.X509KeyPair(all[0], all[1]); err != nil {
		return nil, &Error{"CertFile", f.CertFile, err.Error()}
	}
	if f.CAFile != "" && !k.Authorities.AppendCertsFromPEM(all[2]) {
		return nil, &Error{"CAFile", f.CAFile, "holds no PEM certificate"}
	}
	for _, der := range k.Cert.Certificate {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, &Error{"CertFile", f.CertFile, err.Error()}
		}
		k.Chain = append(k.Chain, c)
	}
	k.Begin, k.End = k.Chain[0].NotBefore, k.Chain[0].NotAfter
	return k, nil
}

// Due is from when on the certificate should be replaced.
func (k *Keys) Due() time.Time { return k.End.Add(-min(warnBefore, k.End.Sub(k.Begin)/3)) }

// Problem says what is wrong with the certificate, or will be soon; "" if nothing is.
func (r *Ring) Problem(now time.Time) string {
	if r == nil {
		return ""
	}
	keys := r.Keys()
	switch {
	case !now.Before(keys.End):
		return fmt.Sprintf("certificate %s, or its authority, ended at %s: no connection can be made", r.files.CertFile, keys.End.UTC().Format(time.RFC3339))
	case now.After(keys.Due()):
		return fmt.Sprintf("certificate %s, or its authority, ends at %s: replace the file", r.files.CertFile, keys.End.UTC().Format(time.RFC3339))
	default:
		return ""
	}
}

// Watch looks at the files again and again until done is closed.
func (r *Ring) Watch(done <-chan struct{}, every time.Duration, log *slog.Logger) {
	var warned time.Time
	failed := ""
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		now := time.Now()
		if p := r.Problem(now); p != "" && now.Sub(warned) >= warnEvery {
			log.Warn("certificate problem", slog.String("reason", p))
			warned = now
		}
		select {
		case <-tick.C:
		case <-done:
			return
		}
		changed, err := r.Reload()
		switch {
		case err != nil && err.Error() != failed:
			failed = err.Error()
			log.Warn("files cannot be used, what was read before stays in use", slog.Any("err", err))
		case err == nil:
			failed = ""
		}
		if changed {
			r.LogChange(log)
			warned = time.Time{}
		}
	}
}

// LogChange says that Reload has found a change.
func (r *Ring) LogChange(log *slog.Logger) {
	if r.IsDerived() {
		log.Info("secret file read again")
		return
	}
	log.Info("certificate files read again", slog.Any("until", r.Keys().End))
}
