package courier_test

import (
	"bytes"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/courier"
)

type keys struct {
	sign ed25519.PrivateKey
	box  *ecdh.PrivateKey
}

func newKeys(t testing.TB) keys {
	t.Helper()
	_, sign, err1 := ed25519.GenerateKey(rand.Reader)
	box, err2 := ecdh.X25519().GenerateKey(rand.Reader)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	return keys{sign, box}
}

// file makes a file from site 1 with n bundles each for sites 2 and 3.
func file(t testing.TB, from, site2, site3 keys, n int) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := courier.NewWriter(&out, 1, from.sign, fusion.ID{7}, 1_800_000_000_000)
	if err != nil {
		t.Fatal(err)
	}
	for dest, k := range map[fusion.Site]keys{2: site2, 3: site3} {
		if err := w.For(dest, k.box.PublicKey().Bytes()); err != nil {
			t.Fatal(err)
		}
		for i := range n {
			if err := w.Add(fmt.Appendf(nil, "%d-%d-%s", dest, i, bytes.Repeat([]byte("x"), 100_000))); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// read returns the bundles that site 2 finds in a file, and the error that ended it.
func read(data []byte, from, site2 keys) (bundles [][]byte, err error) {
	r, err := courier.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	for {
		h, p, err := r.Next()
		if err != nil {
			return bundles, err
		}
		if err := p.Verify(from.sign.Public().(ed25519.PublicKey)); err != nil {
			return bundles, err
		}
		if h.Dest != 2 {
			continue
		}
		some, err := p.Open(site2.box)
		if err != nil || len(some) != int(h.Count) {
			return bundles, errors.Join(err, errors.New("another count"))
		}
		bundles = append(bundles, some...)
	}
}

func TestAFileIsReadByWhomItIsForAlone(t *testing.T) {
	site1, site2, site3 := newKeys(t), newKeys(t), newKeys(t)
	data := file(t, site1, site2, site3, 12)
	got, err := read(data, site1, site2)
	if !errors.Is(err, io.EOF) || len(got) != 12 || !bytes.HasPrefix(got[11], []byte("2-11-")) {
		t.Fatalf("%d bundles, %v", len(got), err)
	}
	if got, err := read(data, site1, site3); !errors.Is(err, courier.ErrSealed) || len(got) != 0 {
		t.Errorf("another site opens it: %d, %v", len(got), err)
	}
	if got, err := read(data, site2, site2); !errors.Is(err, courier.ErrForged) || len(got) != 0 {
		t.Errorf("another site's file: %d, %v", len(got), err)
	}
	if bytes.Contains(data, []byte("xxxxxxxxxxxxxxxx")) {
		t.Error("the file contains plaintext")
	}
}

func TestOfAFileThatIsCutShortWhatIsWholeCounts(t *testing.T) {
	site1, site2, site3 := newKeys(t), newKeys(t), newKeys(t)
	data := file(t, site1, site2, site3, 12)
	mostBundles := 0
	for n := 0; n < len(data); n += 50_000 {
		got, err := read(data[:n], site1, site2)
		if n > len(courier.Magic) && !errors.Is(err, courier.ErrCut) {
			t.Fatalf("cut at %d: %v", n, err)
		}
		mostBundles = max(mostBundles, len(got))
	}
	if mostBundles == 0 {
		t.Error("no truncated file yielded any bundle")
	}
}

func TestADamagedFileIsRefusedAtTheDamage(t *testing.T) {
	site1, site2, site3 := newKeys(t), newKeys(t), newKeys(t)
	data := file(t, site1, site2, site3, 2)
	for n := 0; n < len(data); n += 997 {
		bad := slices.Clone(data)
		bad[n] ^= 1
		if got, err := read(bad, site1, site2); errors.Is(err, io.EOF) {
			t.Fatalf("octet %d was altered, and all of it was taken: %d", n, len(got))
		}
	}
}

func FuzzReader(f *testing.F) {
	site1, site2 := newKeys(f), newKeys(f)
	f.Add([]byte(courier.Magic))
	f.Add(file(f, site1, site2, site2, 1)[:400])
	f.Fuzz(func(_ *testing.T, data []byte) {
		_, _ = read(data, site1, site2)
	})
}
