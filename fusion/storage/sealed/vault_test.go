package sealed_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

func vault(t testing.TB, dir string) sealed.Vault {
	t.Helper()
	v, err := sealed.OpenVault(dir, key, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func listing(t *testing.T, dir string) (all []byte) {
	t.Helper()
	found, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		data, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all = append(append(append(all, f.Name()...), 0), data...)
	}
	return all
}

func TestAWrongOrMissingKeySaysSoAndChangesNothing(t *testing.T) {
	dir := t.TempDir()
	ciphertext, err := vault(t, dir).Seal("x", []byte("plain"))
	if err != nil {
		t.Fatal(err)
	}
	before := listing(t, dir)
	other := bytes.Repeat([]byte{8}, 32)
	if _, err := sealed.OpenVault(dir, nil, rand.Reader); !errors.Is(err, sealed.ErrNoKey) {
		t.Error(err)
	}
	if _, err := sealed.OpenVault(dir, other, rand.Reader); !errors.Is(err, sealed.ErrWrongKey) {
		t.Error(err)
	}
	if !bytes.Equal(listing(t, dir), before) {
		t.Error("the directory was changed")
	}
	if got, err := vault(t, dir).Open("x", ciphertext); err != nil || string(got) != "plain" {
		t.Errorf("%q, %v", got, err)
	}
	// A directory that already has unencrypted data can't be sealed.
	readable := t.TempDir()
	for _, name := range []string{"lock", "desktop.ini", "record"} {
		if err := os.WriteFile(filepath.Join(readable, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	before = listing(t, readable)
	if _, err := sealed.OpenVault(readable, key, rand.Reader, "lock"); !errors.Is(err, sealed.ErrReadable) || !strings.Contains(err.Error(), "record") {
		t.Error(err)
	}
	if !bytes.Equal(listing(t, readable), before) {
		t.Error("the readable directory was changed")
	}
	if v, err := sealed.OpenVault(readable, nil, rand.Reader); err != nil || v.Sealed() || v.Key("x") != nil {
		t.Errorf("without a key: %v", err)
	}
}

func TestTheOperatorsKeyIsChangedWithoutTheData(t *testing.T) {
	dir := t.TempDir()
	v := vault(t, dir)
	other := bytes.Repeat([]byte{8}, 32)
	if err := v.Rekey(dir, other); err != nil {
		t.Fatal(err)
	}
	if _, err := sealed.OpenVault(dir, key, rand.Reader); !errors.Is(err, sealed.ErrWrongKey) {
		t.Error(err)
	}
	again, err := sealed.OpenVault(dir, other, rand.Reader)
	if err != nil || !bytes.Equal(again.Key("state"), v.Key("state")) || bytes.Equal(v.Key("state"), v.Key("log")) {
		t.Errorf("the derived keys changed with Rekey, or don't differ by purpose (error: %v)", err)
	}
}

// TestAFileBehavesAsAFile does the same with a sealed file and with a slice in memory.
func TestAFileBehavesAsAFile(t *testing.T) {
	dir := t.TempDir()
	for name, v := range map[string]sealed.Vault{"sealed": vault(t, dir), "readable": {}} {
		rapid.Check(t, func(t *rapid.T) {
			f, err := v.CreateTemp(dir, "file-*")
			if err != nil {
				t.Fatal(err)
			}
			path := f.Name()
			defer func() { _ = os.Remove(path) }()
			var want []byte
			for range rapid.IntRange(0, 5).Draw(t, "writes") {
				piece := make([]byte, rapid.SampledFrom([]int{1, 15, 16, 17, 1000, 65_536, 70_000}).Draw(t, "size"))
				_, _ = rand.Read(piece)
				if _, err := f.Write(piece); err != nil {
					t.Fatal(err)
				}
				want = append(want, piece...)
				if rapid.Bool().Draw(t, "broken off") {
					want = want[:len(want)-rapid.IntRange(0, len(piece)).Draw(t, "lost")]
					if err := errors.Join(f.Truncate(int64(len(want))), f.Close()); err != nil {
						t.Fatal(err)
					}
					if f, err = v.Resume(path); err != nil {
						t.Fatal(err)
					}
					if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, want) {
						t.Fatalf("%s: %d of %d octets came back, %v", name, len(got), len(want), err)
					}
				}
			}
			if err := errors.Join(f.Finish(int64(len(want))), f.Finish(int64(len(want))), f.Close()); err != nil {
				t.Fatal(err)
			}
			if f, err = v.OpenFile(path); err != nil {
				t.Fatal(err)
			}
			defer func() { _ = f.Close() }()
			if size, err := f.Size(); err != nil || size != int64(len(want)) {
				t.Fatalf("%s: %d octets, not %d, %v", name, size, len(want), err)
			}
			for range 3 {
				from := rapid.IntRange(0, len(want)).Draw(t, "from")
				if _, err := f.Seek(int64(from), io.SeekStart); err != nil {
					t.Fatal(err)
				}
				if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, want[from:]) {
					t.Fatalf("%s: from %d on: %d octets, %v", name, from, len(got), err)
				}
			}
		})
	}
}

func TestAnAlteredFileIsNotBelieved(t *testing.T) {
	dir := t.TempDir()
	v := vault(t, dir)
	plain := make([]byte, 150_000)
	_, _ = rand.Read(plain)
	f, err := v.Create(filepath.Join(dir, "file"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write(plain); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Finish(int64(len(plain))), f.Close()); err != nil {
		t.Fatal(err)
	}
	ciphertext, err := os.ReadFile(filepath.Join(dir, "file"))
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(ciphertext, plain[:16]) {
		t.Error("the sealed file contains plain text")
	}
	path := filepath.Join(dir, "bad")
	rapid.Check(t, func(t *rapid.T) {
		bad := bytes.Clone(ciphertext)
		switch rapid.IntRange(0, 2).Draw(t, "harm") {
		case 0: // alter an octet
			bad[rapid.IntRange(0, len(bad)-1).Draw(t, "at")] ^= byte(rapid.IntRange(1, 255).Draw(t, "by"))
		case 1: // cut anywhere
			bad = bad[:rapid.IntRange(0, len(bad)-1).Draw(t, "cut to")]
		case 2: // replace the first chunk by the second
			const saltSize = 32
			const head, chunk = len(sealed.FileMagic) + saltSize, 64 << 10
			copy(bad[head:], ciphertext[head+chunk:head+2*chunk])
		}
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := v.OpenFile(path)
		var got []byte
		if err == nil {
			got, err = io.ReadAll(f)
			_ = f.Close()
		}
		if !errors.Is(err, sealed.ErrSealed) && !errors.Is(err, sealed.ErrNotSealed) || !bytes.HasPrefix(plain, got) {
			t.Fatalf("read %d octets, %v; want an error after authentic data only", len(got), err)
		}
	})
}

func BenchmarkFile(b *testing.B) {
	plain := make([]byte, 1<<20)
	for name, v := range map[string]sealed.Vault{"sealed": vault(b, b.TempDir()), "readable": {}} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(plain)))
			for b.Loop() {
				f, err := v.CreateTemp(b.TempDir(), "file-*")
				if err != nil {
					b.Fatal(err)
				}
				if _, err := f.Write(plain); err != nil {
					b.Fatal(err)
				}
				if err := errors.Join(f.Finish(int64(len(plain))), f.Close()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
