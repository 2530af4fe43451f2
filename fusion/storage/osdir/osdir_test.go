package osdir_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

func TestAFreshDiskIsEmpty(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{
		"lost+found", "System Volume Information", ".Trash-1000", "$RECYCLE.BIN", "$Recycle.Bin", ".Spotlight-V100", ".fseventsd", ".Trashes", "FOUND.000", "LOST.DIR", "@eaDir",
	} {
		// Unreadable, as lost+found is for everybody but root.
		if err := os.Mkdir(filepath.Join(dir, name), 0o000); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{".DS_Store", "desktop.ini", "DESKTOP.INI", "Thumbs.db", "._report.pdf"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if found, err := osdir.Read(dir); err != nil || len(found) != 0 {
		t.Errorf("%v, %v", found, err)
	}
	err := osdir.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if path != dir {
			t.Errorf("visits %s", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestPeoplesFilesAreSeen(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"lost", "found.txt", "record", ".config", "thumbs"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if found, err := osdir.Read(dir); err != nil || len(found) != 5 {
		t.Errorf("%v, %v", found, err)
	}
}
