package sealed_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

var key = bytes.Repeat([]byte{7}, 32)

func seal(t testing.TB, plain []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := sealed.NewWriter(&out, key, "test", rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(plain); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func open(ciphertext, key []byte, purpose string) ([]byte, error) {
	r, err := sealed.NewReader(bytes.NewReader(ciphertext), key, purpose)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func TestWhatWasSealedIsReadBackAndItsSizeIsKnown(t *testing.T) {
	for _, n := range []int{0, 1, 1000, 64<<10 - 1, 64 << 10, 64<<10 + 1, 128 << 10, 200_000} {
		plain := make([]byte, n)
		_, _ = rand.Read(plain)
		ciphertext := seal(t, plain)
		got, err := open(ciphertext, key, "test")
		if err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%d octets: %d came back, %v", n, len(got), err)
		}
		if size, err := sealed.PlainSize(int64(len(ciphertext))); err != nil || size != int64(n) {
			t.Errorf("%d octets: PlainSize returned %d, %v", n, size, err)
		}
		if n > 100 && bytes.Contains(ciphertext, plain[:32]) {
			t.Error("the sealed stream contains plain text")
		}
	}
}

func TestAnotherKeyOrPurposeOpensNothing(t *testing.T) {
	ciphertext := seal(t, []byte("撤离路线"))
	if _, err := open(ciphertext, bytes.Repeat([]byte{8}, 32), "test"); !errors.Is(err, sealed.ErrSealed) {
		t.Error(err)
	}
	if _, err := open(ciphertext, key, "another"); !errors.Is(err, sealed.ErrSealed) {
		t.Error(err)
	}
	if _, err := open([]byte("guantong snapshot state 1\n and what follows, which is long enough"), key, "test"); !errors.Is(err, sealed.ErrNotSealed) {
		t.Error(err)
	}
	if _, err := open(ciphertext, []byte("short"), "test"); err == nil {
		t.Error("a key of 5 octets was accepted")
	}
}

// TestNothingAlteredCutOrMovedIsTaken tries every kind of damage.
func TestNothingAlteredCutOrMovedIsTaken(t *testing.T) {
	plain := make([]byte, 200_000)
	_, _ = rand.Read(plain)
	ciphertext, other := seal(t, plain), seal(t, plain)
	const saltSize, tagSize = 32, 16
	const head, chunk = len(sealed.Magic) + saltSize, 64<<10 + tagSize
	rapid.Check(t, func(t *rapid.T) {
		bad := bytes.Clone(ciphertext)
		switch rapid.IntRange(0, 4).Draw(t, "harm") {
		case 0: // alter an octet
			bad[rapid.IntRange(len(sealed.Magic), len(bad)-1).Draw(t, "at")] ^= byte(rapid.IntRange(1, 255).Draw(t, "by"))
		case 1: // cut anywhere
			bad = bad[:rapid.IntRange(len(sealed.Magic), len(bad)-1).Draw(t, "cut to")]
		case 2: // cut between two chunks: the rest is authentic, except for its end
			bad = bad[:head+chunk*rapid.IntRange(0, 3).Draw(t, "chunks")]
		case 3: // replace the first chunk by the second
			copy(bad[head:], ciphertext[head+chunk:head+2*chunk])
		case 4: // replace a chunk by that of another stream
			at := head + chunk*rapid.IntRange(0, 2).Draw(t, "chunk")
			copy(bad[at:], other[at:at+chunk])
		}
		got, err := open(bad, key, "test")
		if !errors.Is(err, sealed.ErrSealed) || !bytes.HasPrefix(plain, got) {
			t.Fatalf("read %d octets, %v; want ErrSealed after authentic data only", len(got), err)
		}
	})
}

func FuzzReader(f *testing.F) {
	f.Add(seal(f, []byte("x")))
	f.Add([]byte(sealed.Magic))
	f.Fuzz(func(t *testing.T, ciphertext []byte) {
		if got, err := open(ciphertext, key, "test"); err == nil {
			if n, err := sealed.PlainSize(int64(len(ciphertext))); err != nil || n != int64(len(got)) {
				t.Errorf("%d octets of %d, %v", len(got), n, err)
			}
		}
	})
}
