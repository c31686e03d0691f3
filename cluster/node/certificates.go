package node

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

// TLS names the files for mutual TLS: CertFile, KeyFile and CAFile. Both ends of a link present their CertFile, and accept certificates
// that CAFile has signed. A certificate must be valid for client and server use, and name its member as a DNS name. The files are read
// again when they change. See docs/operate/security.md.
type TLS = remoting.TLS

// adminKeys are the certificate of the admin API, and the authorities of its users; nil if no other machine reaches it, or there are none. They
// are those of the links, unless it is given its own.
func (c *Config) adminKeys() (*keyring.Ring, error) {
	files := cmp.Or(c.AdminTLS, c.TLS)
	isFar := func(addr string) bool { return !adminserver.IsLocal(addr) }
	switch secret := c.givenSecret(); {
	case !slices.ContainsFunc(append([]string{c.Admin}, c.AdminAlso...), isFar):
		return nil, nil
	case files == nil && secret.IsGiven():
		return keyring.OpenSecret(secret, c.Cluster)
	case files == nil:
		return nil, nil
	}
	keys, err := keyring.Open(*files, func(k *keyring.Keys) error {
		if now := c.now(); now.After(k.End) {
			return &keyring.Error{Field: "CertFile", Path: files.CertFile, Problem: "it has ended at " + k.End.UTC().Format(time.RFC3339)}
		}
		return nil
	})
	if bad := (*keyring.Error)(nil); errors.As(err, &bad) {
		return nil, &Error{"AdminTLS." + bad.Field, bad.Path, bad.Problem}
	}
	return keys, err
}

// openAdmin takes the address of the admin API, and watches its certificate files until the channel is closed.
func (n *Node) openAdmin(until <-chan struct{}) error {
	keys, err := n.cfg.adminKeys()
	if err != nil {
		return err
	}
	options := append(n.cfg.adminOptions(), adminserver.Counted(n.telemetry.Hooks.Requested))
	if keys != nil {
		options = append(options, adminserver.Secured(keys))
		go keys.Watch(until, keyring.Poll, n.cfg.Logger)
	}
	n.admin, err = adminserver.Listen(n.cfg.Admin, options...)
	return err
}

// Reload reads the certificate files or the SecretFile again. The member also does so by itself, within seconds of a change. If a file is unusable,
// the error names it, and the former certificates stay in use.
func (n *Node) Reload() error {
	links := n.remoting.Reload()
	if n.admin == nil {
		return links
	}
	_, err := n.admin.Keys().Reload()
	return cmp.Or(links, err)
}

// certificateProblem says what is wrong with the certificates of this member, or will be soon; "" if nothing is.
func (n *Node) certificateProblem() string {
	links := n.remoting.Problem()
	if n.admin == nil {
		return links
	}
	switch api := n.admin.Keys().Problem(n.cfg.now()); {
	case api == "" || api == links: // which may have the same file
		return links
	case links == "":
		return "admin API: " + api
	default:
		return links + "; admin API: " + api
	}
}

func (n *Node) certificateAlarms() []admin.Alarm {
	problem := n.certificateProblem()
	if problem == "" {
		return nil
	}
	since := n.cfg.now()
	for _, ring := range n.keyrings() {
		if ring != nil && ring.Keys().Due().Before(since) {
			since = ring.Keys().Due()
		}
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmCertificate, Since: since.UTC(), Text: n.cfg.Name + ": " + problem,
		Remedy: "put new files in their place: the member reads them within seconds",
	}.Declared()}
}

// keyrings returns the certificates of the links and of the admin API. A ring is nil if its listener has no TLS.
func (n *Node) keyrings() map[string]*keyring.Ring {
	rings := map[string]*keyring.Ring{"links": n.remoting.Keys()}
	if n.admin != nil {
		rings["admin"] = n.admin.Keys()
	}
	return rings
}
