package servers

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// moment is how the server stands when its file is damaged.
type moment string

const (
	stopped moment = "stopped"
	killed  moment = "killed"
	running moment = "running"
)

// storedKind is a kind of file in a data directory.
type storedKind struct {
	patterns []string
	moments  []moment
}

var (
	atRest   = []moment{stopped, killed}
	anyTime  = []moment{stopped, killed, running}
	theTable = storedKind{[]string{"record/state*/*.sst"}, anyTime}

	storedKinds = []storedKind{
		theTable,
		{[]string{"record/state*/*.mem"}, []moment{killed}},
		{[]string{"record/state*/[A-Z]*", "record/state*/*.vlog"}, atRest},
		{[]string{"record/log/*.wal"}, anyTime},
		{[]string{"record/log/wal-meta.db"}, atRest},
		theTable, // twice, since tables hold most of the data
		{[]string{"record/snapshots/*/state.bin"}, anyTime},
		{[]string{"record/snapshots/*/meta.*"}, anyTime},
		{[]string{"record/outbox*/*", "record/outbox.journal"}, atRest},
		{[]string{"files/content/*/*"}, anyTime},
		{[]string{"keys/*"}, atRest},
		{[]string{"*", "record/*"}, atRest},
	}
)

// damage zeroes a page of a file, flips a bit or cuts it, and says what it has done.
func (d *rotDrill) damage(kind storedKind, n *site.Node) (what string, err error) {
	when := kind.moments[d.Rand.IntN(len(kind.moments))]
	if len(kind.files(n)) == 0 { // a stop writes a table
		when = stopped
	}
	switch when {
	case stopped:
		err = n.Stop(harness.StopGrace)
	case killed:
		n.Kill()
	}
	files := kind.files(n)
	if err != nil || len(files) == 0 {
		return "", errors.Join(err, fmt.Errorf("%s has no file %v", n.ID, kind.patterns))
	}
	path := files[d.Rand.IntN(len(files))]
	info, err1 := os.Stat(path)
	data, err2 := os.ReadFile(path)
	f, err3 := os.OpenFile(path, os.O_WRONLY, 0)
	if err := errors.Join(err1, err2, err3); err != nil {
		return "", err
	}
	const page = 4096
	at := d.Rand.IntN(max(len(bytes.TrimRight(data, "\x00")), 1)) // logs end in unused space
	switch way := d.Rand.IntN(3); {
	case way == 0:
		what = "a zeroed page"
		from := at / page * page
		_, err = f.WriteAt(make([]byte, min(page, len(data)-from)), int64(from))
	case way == 1 || when == running: // a disk cuts files only in its repair at a start
		what = "a flipped bit"
		_, err = f.WriteAt([]byte{data[at] ^ 1<<d.Rand.IntN(8)}, int64(at))
	default:
		what = "a cut"
		err = f.Truncate(int64(at))
	}
	name, _ := filepath.Rel(n.Data(), path)
	what = fmt.Sprintf("%s at octet %d of %s, %s %s", what, at, name, n.ID, when)
	return what, errors.Join(err, f.Close(), os.Chtimes(path, info.ModTime(), info.ModTime())) // a disk leaves the time
}

// files lists a node's files of this kind that hold anything.
func (k storedKind) files(n *site.Node) (paths []string) {
	for _, pattern := range k.patterns {
		matches, _ := filepath.Glob(filepath.Join(n.Data(), pattern)) // the patterns are valid
		for _, path := range matches {
			info, err := os.Stat(path)
			if err == nil && info.Mode().IsRegular() && info.Size() > 0 && info.Name() != "ballast" {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
