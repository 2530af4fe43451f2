package osdir

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Read is os.ReadDir without the entries that operating systems create.
func Read(dir string) ([]fs.DirEntry, error) {
	found, err := os.ReadDir(dir)
	return slices.DeleteFunc(found, func(e fs.DirEntry) bool { return OfSystem(e.Name()) }), err
}

// WalkDir is filepath.WalkDir without those entries.
func WalkDir(root string, visit fs.WalkDirFunc) error {
	return filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case d == nil || path == root || !OfSystem(d.Name()):
			return visit(path, d, err)
		case d.IsDir():
			return fs.SkipDir
		}
		return nil
	})
}

// OfSystem reports whether operating systems or file servers create entries with this name. Such entries may
// belong to another user and be unreadable, so don't open or delete them. It ignores case, because FAT
// changes it.
func OfSystem(name string) bool {
	name = strings.ToLower(name)
	return slices.Contains(systemNames[:], name) || slices.ContainsFunc(systemPrefixes[:], func(p string) bool {
		return strings.HasPrefix(name, p)
	})
}

var systemNames = [...]string{
	// Linux.
	"lost+found", ".trash", ".directory", "aquota.user", "aquota.group", ".snapshot", ".snapshots", ".zfs",
	// Windows.
	"system volume information", "$recycle.bin", "recycler", "recycled", "desktop.ini", "thumbs.db", "ehthumbs.db", "bootex.log",
	// macOS.
	".ds_store", ".spotlight-v100", ".fseventsd", ".trashes", ".temporaryitems", ".documentrevisions-v100", ".volumeicon.icns", ".apdisk",
	"lost.dir", "@eadir", "#recycle", "#snapshot", "@recycle", // Android, and network storage
}

// systemPrefixes are the beginnings of names that end in a number or in another file's name.
var systemPrefixes = [...]string{".trash-", "found.0", ".nfs", "._"}
