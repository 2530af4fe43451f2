package datadir

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/config"
)

func newDirWithKeys(t *testing.T) *Dir {
	d := New(config.Config{Data: t.TempDir()}, nil)
	if err := os.Mkdir(d.KeyFile(""), 0o700); err != nil {
		t.Fatal(err)
	}
	return d
}

func TestABackupKeyThatCouldNotBeShownIsNotUsed(t *testing.T) {
	d := newDirWithKeys(t)
	reader, brokenPipe := io.Pipe()
	if err := errors.Join(reader.Close(), d.HandOutBackupKey(brokenPipe)); err == nil {
		t.Error("no error")
	}
	if key, err := d.BackupKey(); key != nil || err != nil {
		t.Errorf("%x, %v", key, err)
	}
}

func TestADamagedBackupKeyIsNotUsedAndIsReplaced(t *testing.T) {
	d := newDirWithKeys(t)
	var first, again strings.Builder
	err := errors.Join(d.HandOutBackupKey(&first), d.HandOutBackupKey(&again))
	key, readErr := d.BackupKey()
	if err = errors.Join(err, readErr); err != nil || first.String() != again.String() {
		t.Fatalf("%v:\n%s\n%s", err, &first, &again)
	}
	key[0] ^= 1
	if err := d.SaveBackupKey(key); err != nil {
		t.Fatal(err)
	}
	if got, err := d.BackupKey(); got != nil || !errors.Is(err, errBackupKeyDamaged) {
		t.Errorf("%x, %v", got, err)
	}
	err = d.HandOutBackupKey(io.Discard)
	if renewed, _ := d.BackupKey(); err != nil || renewed == nil || bytes.Equal(renewed, key) {
		t.Errorf("%x, %v", renewed, err)
	}
}
