package files

import (
	"bytes"
	"crypto/rand"
	"os"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

func TestADamagedContentIsNeverOpenedAndAGoodCopyReplacesIt(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{7}, 32)} {
		for _, scrubs := range []bool{false, true} {
			dir, reported := t.TempDir(), ""
			vault, err := sealed.OpenVault(dir, key, rand.Reader)
			if err != nil {
				t.Fatal(err)
			}
			s, err := Open(Config{Dir: dir, Now: time.Now, Rand: rand.Reader, Vault: vault,
				OnDamage: func(name string, _ error) { reported = name }})
			if err != nil {
				t.Fatal(err)
			}
			data := bytes.Repeat([]byte("recording "), 100_000)
			name, err := s.Put(data)
			if err != nil {
				t.Fatal(err)
			}
			path, _ := s.contentPath(name)
			stored, _ := os.ReadFile(path)
			stored[len(stored)/2] ^= 1
			if err := os.WriteFile(path, stored, 0o600); err != nil {
				t.Fatal(err)
			}
			if !scrubs {
				_, err = s.OpenFile(name)
				wantReason(t, err, "file_unknown")
			} else if err := s.Scrub(t.Context(), 0); err != nil {
				t.Fatal(err)
			}
			if _, has := s.Has(name); has || reported != name || s.Damaged() != 1 {
				t.Fatalf("has it %t, reported %q, %d are damaged", has, reported, s.Damaged())
			}
			if _, err := s.Put(data); err != nil || !bytes.Equal(content(t, s, name), data) || s.Damaged() != 0 {
				t.Errorf("%v, %d are damaged", err, s.Damaged())
			}
		}
	}
}
