package backup

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"
	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// filledWith returns a view in which each key is its own value.
func filledWith(t testing.TB, keys ...string) gdict.View {
	t.Helper()
	d := gdicttest.Start(t).Dict()
	for _, key := range keys {
		if _, err := d.Store(context.Background(), key, []byte(key)); err != nil {
			t.Fatal(err)
		}
	}
	return d.View()
}

// A memory stores what Import gives it. It counts the batches, and refuses those after the last that it may take.
type memory struct {
	values map[string]string
	sizes  []int // of the batches
	takes  int   // batches; zero: all
}

var errRefusing = errors.New("refusing")

func (m *memory) StoreMany(ctx context.Context, values map[string][]byte) (rev uint64, err error) {
	if _, bounded := ctx.Deadline(); !bounded {
		return 0, errors.New("a batch without a deadline")
	}
	if m.takes > 0 && len(m.sizes) == m.takes {
		return 0, errRefusing
	}
	if m.values == nil {
		m.values = map[string]string{}
	}
	for key, value := range values {
		m.values[key] = string(value)
	}
	m.sizes = append(m.sizes, len(values))
	return uint64(len(m.sizes)), nil
}

func valuesOf(v gdict.View) map[string]string {
	values := map[string]string{}
	for e := range v.All() {
		values[e.Key] = string(e.Value)
	}
	return values
}

func exported(t testing.TB, v gdict.View, keep func(gdict.Entry) bool) []byte {
	t.Helper()
	var file bytes.Buffer
	n, err := Export(&file, v, keep)
	if err != nil {
		t.Fatal(err)
	}
	if b, err := Check(bytes.NewReader(file.Bytes())); err != nil || b != (Info{v.Rev(), n, int64(file.Len())}) {
		t.Fatalf("a backup of %d entries at revision %d checks as %+v, %v", n, v.Rev(), b, err)
	}
	return file.Bytes()
}

// TestABackupComesBackAsItWas: any entries, exported and imported, are the same entries.
func TestABackupComesBackAsItWas(t *testing.T) {
	d := gdicttest.Start(t).Dict()
	rapid.Check(t, func(t *rapid.T) {
		ctx := context.Background()
		for _, old := range d.View().FetchKeys("") {
			if _, err := d.Erase(ctx, old); err != nil {
				t.Fatal(err)
			}
		}
		key := rapid.Custom(func(t *rapid.T) string { return string(rapid.SliceOfN(rapid.Byte(), 1, 5).Draw(t, "key")) })
		values := rapid.MapOfN(key, rapid.SliceOfN(rapid.Byte(), 0, 20), 0, 100).Draw(t, "values")
		if _, err := d.StoreMany(ctx, values); err != nil {
			t.Fatal(err)
		}
		var file bytes.Buffer
		if n, err := Export(&file, d.View(), nil); err != nil || n != len(values) {
			t.Fatalf("%d entries, %v", n, err)
		}
		to := &memory{}
		done, err := Import(ctx, to, bytes.NewReader(file.Bytes()), Options{})
		if err != nil || done.Stored != len(values) || !maps.Equal(to.values, valuesOf(d.View())) {
			t.Fatalf("%+v, %v", done, err)
		}
	})
}

func TestADamagedBackupIsRefusedBeforeAnythingIsStored(t *testing.T) {
	file := exported(t, filledWith(t, "apple", "banana", "cherry"), nil)
	refuse := func(name string, b []byte, at int) {
		t.Helper()
		to := &memory{}
		done, err := Import(t.Context(), to, bytes.NewReader(b), Options{})
		bad := (*Error)(nil)
		if !errors.As(err, &bad) || !errors.Is(err, ErrDamaged) || bad.Offset > int64(at) || len(to.values) > 0 || done != (Imported{}) {
			t.Errorf("%s: %v, %+v, %d entries", name, err, done, len(to.values))
		}
		if want := fmt.Sprintf("offset %d: ", bad.Offset); !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %q does not name %s", name, err, want)
		}
	}
	for i := range file {
		for _, bit := range []byte{1, 0x80} {
			broken := slices.Clone(file)
			broken[i] ^= bit
			refuse(fmt.Sprintf("byte %d changed", i), broken, i)
		}
		refuse(fmt.Sprintf("cut after %d bytes", i), file[:i], i)
	}
	refuse("something follows", append(slices.Clone(file), 0), len(file))
	refuse("twice", append(slices.Clone(file), file...), len(file))
}

// TestTheOffsetIsThatOfTheDamagedRecord: each record that is changed or taken out is the one that is named, or the one
// after it.
func TestTheOffsetIsThatOfTheDamagedRecord(t *testing.T) {
	file := exported(t, filledWith(t, "apple", "banana", "cherry"), nil)
	at := bytes.Index(file, []byte("banana")) - 4 // kind, length, revision, length of the key
	end := at + 4 + 2*len("banana") + 4
	broken := slices.Clone(file)
	broken[at+6] ^= 1
	_, err := Check(bytes.NewReader(broken))
	if bad := (*Error)(nil); !errors.As(err, &bad) || bad.Offset != int64(at) || !strings.Contains(err.Error(), "damaged") {
		t.Errorf("banana, at %d, is damaged: %v", at, err)
	}
	_, err = Check(bytes.NewReader(slices.Concat(file[:at], file[end:])))
	if bad := (*Error)(nil); !errors.As(err, &bad) || bad.Offset != int64(at) {
		t.Errorf("banana, at %d, is left out: %v", at, err)
	}
	_, err = Check(io.MultiReader(bytes.NewReader(file[:at]), failingReader{}))
	if bad := (*Error)(nil); !errors.As(err, &bad) || bad.Offset != int64(at) || !errors.Is(err, errRefusing) {
		t.Errorf("reading fails at %d: %v", at, err)
	}
}

type failingReader struct{}

func (failingReader) Read([]byte) (int, error) { return 0, errRefusing }

func TestAnExportSaysWhenItCannotBeWritten(t *testing.T) {
	v := filledWith(t, "apple")
	if n, err := Export(failingWriter{}, v, nil); !errors.Is(err, errRefusing) || n != 0 {
		t.Errorf("%d entries, %v", n, err)
	}
}

type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, errRefusing }

func TestAnImportTakesWhatItsOptionsSay(t *testing.T) {
	file := exported(t, filledWith(t, "a1", "a2", "b1", "c1"), func(e gdict.Entry) bool { return e.Key != "c1" })
	to := &memory{values: map[string]string{"new/a1": "old", "other": "other"}}
	done, err := Import(t.Context(), to, bytes.NewReader(file), Options{
		Keep: func(e gdict.Entry) bool { return strings.HasPrefix(e.Key, "a") }, Under: "new/",
	})
	if want := (Imported{Stored: 2, Skipped: 1, Last: "a2", Rev: 1}); err != nil || done != want {
		t.Errorf("%+v, %v; wanted %+v", done, err, want)
	}
	if want := map[string]string{"new/a1": "a1", "new/a2": "a2", "other": "other"}; !maps.Equal(to.values, want) {
		t.Errorf("%q, wanted %q", to.values, want)
	}
}

// TestAnImportThatFailedGoesOn: the error says what has been done, and with After the rest follows.
func TestAnImportThatFailedGoesOn(t *testing.T) {
	var keys []string
	for i := range 3*importEntries + 7 {
		keys = append(keys, fmt.Sprintf("k%03d", i))
	}
	from := filledWith(t, keys...)
	file := exported(t, from, nil)
	to := &memory{takes: 2}
	done, err := Import(t.Context(), to, bytes.NewReader(file), Options{})
	want := Imported{Stored: 2 * importEntries, Last: keys[2*importEntries-1], Rev: 2}
	if !errors.Is(err, errRefusing) || done != want || !strings.Contains(err.Error(), keys[2*importEntries]) {
		t.Fatalf("%+v, %v; wanted %+v", done, err, want)
	}
	to.takes = 0
	done, err = Import(t.Context(), to, bytes.NewReader(file), Options{After: done.Last})
	if err != nil || done.Stored != importEntries+7 || !slices.Equal(to.sizes, []int{importEntries, importEntries, importEntries, 7}) {
		t.Errorf("%+v, %v, batches %v", done, err, to.sizes)
	}
	if !maps.Equal(to.values, valuesOf(from)) {
		t.Error("not everything has come over")
	}
}

// TestAnImportKeepsToTheLimits: batches are bounded by their bytes, and are halved where a dictionary takes less at once.
func TestAnImportKeepsToTheLimits(t *testing.T) {
	from := gdicttest.Start(t).Dict()
	large := make([]byte, importBytes/3)
	for i := range 7 {
		if _, err := from.Store(t.Context(), fmt.Sprint("large", i), large); err != nil {
			t.Fatal(err)
		}
	}
	file := exported(t, from.View(), nil)
	to := &memory{}
	if done, err := Import(t.Context(), to, bytes.NewReader(file), Options{}); err != nil || done.Stored != 7 || !slices.Equal(to.sizes, []int{2, 2, 2, 1}) {
		t.Errorf("%+v, %v, batches %v", done, err, to.sizes)
	}
	for name, limit := range map[string]gdict.Option{"one operation": gdict.MaxOps(1), "one value": gdict.MaxTxn(importBytes/2 + 1<<10)} {
		small := gdicttest.Start(t, limit).Dict()
		done, err := Import(t.Context(), small, bytes.NewReader(file), Options{})
		if err != nil || done.Stored != 7 || done.Rev != small.View().Rev() || small.View().Size() != 7 {
			t.Errorf("%s at a time: %+v, %v", name, done, err)
		}
	}
	tiny := gdicttest.Start(t, gdict.MaxValue(1000)).Dict()
	limit := (*gdict.LimitError)(nil)
	if done, err := Import(t.Context(), tiny, bytes.NewReader(file), Options{}); !errors.As(err, &limit) || done.Stored != 0 {
		t.Errorf("values that are too large: %+v, %v", done, err)
	}
}

// FuzzBackup: bytes are a whole backup or refused, both as they are and as the records of a file whose checksums are
// right; what is accepted imports to as many entries as it says.
func FuzzBackup(f *testing.F) {
	f.Add(exported(f, filledWith(f), nil))
	f.Add(exported(f, filledWith(f, "k", "\xff\x00", "orders/7"), nil))
	for _, records := range []string{"h\x01\x05e\x05\x03\x02abve\x04\x03\x01bvt\x01\x02", "h\x01\x05t\x01\x00"} {
		if _, err := Check(bytes.NewReader(sealed([]byte(records)))); err != nil {
			f.Fatalf("a seed is no backup: %v", err)
		}
		f.Add([]byte(records))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, file := range [][]byte{b, sealed(b)} {
			first, err := Check(bytes.NewReader(file))
			if err != nil {
				if !errors.Is(err, ErrDamaged) {
					t.Fatalf("%v", err)
				}
				continue
			}
			to := &memory{}
			done, err := Import(context.Background(), to, bytes.NewReader(file), Options{})
			if err != nil || done.Stored != first.Entries || len(to.values) != first.Entries {
				t.Fatalf("%+v imports as %+v, %v", first, done, err)
			}
		}
	})
}

// sealed makes a file of the records in b: a kind, a length of one byte, a body.
func sealed(b []byte) []byte {
	var file bytes.Buffer
	w := writer{to: bufio.NewWriter(&file)}
	w.put([]byte(firstLine))
	for len(b) > 1 {
		n := min(int(b[1]), len(b)-2)
		w.record(b[0], b[2:2+n])
		b = b[2+n:]
	}
	_ = w.to.Flush() // a buffer takes everything
	return file.Bytes()
}
