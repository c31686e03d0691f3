package keyring

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

const first, second, third = "the-first-secret-of-the-tests", "the-second-secret-of-the-tests", "the-third-secret-of-the-tests"

func believes(judge, shown *Keys) bool {
	_, err := Verify(judge.Authorities, shown.Chain, x509.ExtKeyUsageClientAuth)
	return err == nil
}

func keysOf(text, cluster string) *Keys { return rig.Must(Secret{Text: text}.Keys(cluster)) }

func TestProcessesBelieveEachOtherIfTheyShareASecretAndACluster(t *testing.T) {
	for _, c := range []struct {
		one, other, cluster string
		want                bool
	}{
		{first, first, "shop", true},
		{first, first, "bank", false},
		{first, second, "shop", false},
		{first, first + "," + second, "shop", true},
		{second, first + "," + second, "shop", true},
		{second + "," + first, first + "," + second, "shop", true},
		{third, first + "," + second, "shop", false},
	} {
		one, other := keysOf(c.one, "shop"), keysOf(c.other, c.cluster)
		if believes(one, other) != c.want || believes(other, one) != c.want {
			t.Errorf("%+v: %v, and the other way %v", c, believes(one, other), believes(other, one))
		}
	}
}

func TestAFormerSecretGainsNothingFromWhatWasShownDuringTheChange(t *testing.T) {
	former, seen := keysOf(first, "shop"), keysOf(first+","+second, "shop")
	former.Chain = append(former.Chain, seen.Chain...)
	if believes(keysOf(second, "shop"), former) {
		t.Error("the former secret is believed")
	}
}

// The seed is from: openssl kdf -keylen 32 -kdfopt digest:SHA256 -kdfopt key:SECRET -kdfopt salt:shop -kdfopt 'info:gendac authority 1' HKDF
func TestAllReleasesDeriveTheSameAuthority(t *testing.T) {
	want := ed25519.NewKeyFromSeed(rig.Must(hex.DecodeString("5000be854874e7df388966b05b0fc7817db481a552e79ed0fc98f3585c230025")))
	link := keysOf(first, "shop").Chain[1]
	if key, _ := want.Public().(ed25519.PublicKey); !ed25519.Verify(key, link.RawTBSCertificate, link.Signature) || link.Issuer.String() != "CN=gendac authority 1,O=shop" {
		t.Errorf("another authority has signed: %v", link.Issuer)
	}
}

func TestASecretFileIsReadAsPeopleWriteIt(t *testing.T) {
	for text, problem := range map[string]string{
		first:                            "",
		first + "\n":                     "",
		"\ufeff " + first + " \r\n\r\n":  "",
		second + "\r\n" + first + "\r\n": "",
		second + ", " + first:            "",
		"":                               "has no secret; make one with: head",
		" \n":                            "has no secret",
		"hunter2":                        "has a secret of 7 characters, and each line or part between commas needs 24",
		"# of the bank, and nobody else's\n" + first: "",
		"#" + first:                          "has no secret",
		"$(" + MakeSecret + ")":              "has a space inside",
		strings.Repeat("秘", 8):               "has a secret of 8 characters",
		first + ",hunter2":                   "has a secret of 7 characters",
		first + "\n" + second + "\n" + third: "has 3 lines",
		strings.Repeat(first, mostBytes/8):   "the limit is 4096",
	} {
		keys, err := Secret{File: rig.Write(t, t.TempDir(), "secret", text, 0o600)}.Keys("shop")
		switch {
		case problem == "" && (err != nil || !believes(keysOf(first, "shop"), keys)):
			t.Errorf("%q is not the first secret: %v", text, err)
		case problem != "" && (err == nil || !strings.Contains(err.Error(), problem)):
			t.Errorf("%.80q: %v, want %q", text, err, problem)
		case problem != "" && (strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), first)):
			t.Errorf("the error has the secret: %v", err)
		}
	}
	for path, problem := range map[string]string{filepath.Join(t.TempDir(), "none"): "no such file", os.DevNull: "regular file", t.TempDir(): "regular file"} {
		if err := (Secret{File: path}).Check(); err == nil || !strings.Contains(err.Error(), problem) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v, want %q", path, err, problem)
		}
	}
}

func TestARingFollowsItsSecretFileAndOutlastsABadOne(t *testing.T) {
	dir := t.TempDir()
	ring := rig.Must(OpenSecret(Secret{File: rig.Write(t, dir, "secret", first, 0o600)}, "shop"))
	for _, step := range []struct {
		text, inUse string
		changes     bool
	}{{first + "\n", first, false}, {"half a se", first, false}, {second, second, true}} {
		rig.Write(t, dir, "secret", step.text, 0o600)
		if changed, _ := ring.Reload(); changed != step.changes || !believes(keysOf(step.inUse, "shop"), ring.Keys()) {
			t.Errorf("%+v: changed is %v", step, changed)
		}
	}
}
