package archive

import (
	"bytes"
	"crypto/sha256"
	"os"
	"slices"
	"testing"
)

func keptFile(t testing.TB) []byte {
	t.Helper()
	data, err := os.ReadFile("testdata/format-1.backup")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func parse(t *testing.T, data []byte) (*Archive, error) {
	return read(t.Context(), bytes.NewReader(data), int64(len(data)), func(string, int64, int64) {})
}

func TestFormat1IsRead(t *testing.T) {
	a, err := parse(t, keptFile(t))
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]string{}
	for e, err := range a.Dicts[0].Entries() {
		if err != nil {
			t.Fatal(err)
		}
		values[e.Key] = string(e.Value)
	}
	if a.Cluster != "shop" || values["price"] != "12" || len(values) != a.Keys() {
		t.Errorf("%+v has %q", a, values)
	}
}

func TestEveryCutAndEveryChangedByteIsRefused(t *testing.T) {
	good := keptFile(t)
	for i := range good {
		changed := bytes.Clone(good)
		changed[i] ^= 1
		for what, data := range map[string][]byte{"cut": good[:i], "changed": changed, "doubled": slices.Concat(good[:i+1], good[i:])} {
			if _, err := parse(t, data); err == nil {
				t.Fatalf("%s at byte %d, and accepted", what, i)
			}
		}
	}
}

// FuzzRead gives any content a right checksum. What is accepted begins with the cluster's dictionary, and yields keys in order.
func FuzzRead(f *testing.F) {
	good := keptFile(f)
	body := good[:len(good)-sha256.Size]
	f.Add(body)
	f.Add(bytes.Replace(body, []byte(`"name":"gendac.`), []byte(`"name":"others.`), 1))
	f.Add([]byte(firstLine + "{}\x00\x00\x00\x02"))
	f.Add([]byte(firstLine + "\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, body []byte) {
		sum := sha256.Sum256(body)
		a, err := parse(t, slices.Concat(body, sum[:]))
		if err != nil {
			return
		}
		if a.Dicts[0].Name != ClusterDict {
			t.Errorf("it begins with %q", a.Dicts[0].Name)
		}
		for _, d := range a.Dicts {
			last := ""
			for e, err := range d.Entries() {
				if err == nil && e.Key <= last {
					t.Errorf("%q follows %q", e.Key, last)
				}
				last = e.Key
			}
		}
	})
}
