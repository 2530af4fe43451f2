package queue

import (
	"bytes"
	"compress/flate"
	"math/rand/v2"
	"testing"
)

func TestALongBundleGoesDeflatedOnlyIfThatHelps(t *testing.T) {
	random := make([]byte, 8<<10)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(random)
	random[0] = 0x9f
	for name, c := range map[string]struct {
		bundle  []byte
		shrinks bool
	}{
		"short":       {bytes.Repeat(random[:100], 10), false},
		"random":      {random, false},
		"half random": {bytes.Repeat(random, 2), true},
		"too alike":   {bytes.Repeat(random[:10], 10_000), false},
	} {
		sent := deflate(c.bundle)
		if got, ok := inflate(sent); !ok || !bytes.Equal(got, c.bundle) || (len(sent) < len(c.bundle)) != c.shrinks {
			t.Errorf("%s: %d octets go as %d, and arrive as %d", name, len(c.bundle), len(sent), len(got))
		}
	}
}

func TestATransferThatInflatesTooMuchOrIsCutShortIsRefused(t *testing.T) {
	out := bytes.NewBuffer([]byte{deflatedMark})
	w, _ := flate.NewWriter(out, flate.BestCompression)
	_, _ = w.Write(make([]byte, maxBundle/2))
	_ = w.Close()
	for _, data := range [][]byte{out.Bytes(), out.Bytes()[:10], {deflatedMark}} {
		if _, ok := inflate(data); ok {
			t.Errorf("%d octets were taken", len(data))
		}
	}
}
