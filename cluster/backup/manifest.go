package backup

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Format identifies a manifest, in its first line.
const Format = "guantong backup 1"

// About is the manifest's first line. It describes the backup.
type About struct {
	Format      string      `json:"format"`
	Site        fusion.Site `json:"site"`
	SiteName    string      `json:"site_name"`
	Incarnation uint64      `json:"incarnation"`
	Node        string      `json:"node"` // the node that made it
	Version     string      `json:"version"`
	Cluster     uint32      `json:"cluster_version"`
	Index       uint64      `json:"index"` // the last log entry in the state
	Term        uint64      `json:"term"`
	At          int64       `json:"at"` // milliseconds UTC
	// Unsealed means that the site's data directory wasn't sealed (encrypted). Older backups don't say.
	Unsealed bool `json:"unsealed,omitempty"`
	// Behind means that the node may have lacked the site's latest changes. At is then the time of its last one.
	Behind bool `json:"behind,omitempty"`
	// The site's consoles and node ports, as host:port. A restore asks there whether the site still runs.
	Consoles []string `json:"consoles,omitempty"`
	Ports    []string `json:"ports,omitempty"`
}

// Kind is the type of an entry.
type Kind string

// The kinds.
const (
	State   Kind = "state"   // the site's state, as cluster.Reading saves it
	Outbox  Kind = "outbox"  // the commands in the node's outbox
	Extra   Kind = "extra"   // a small file of the data directory, named by its path
	File    Kind = "file"    // an attachment or a recording, named by its hash
	Missing Kind = "missing" // a file that the state names, but the node doesn't have
)

// Entry is one line of the manifest.
type Entry struct {
	Kind Kind   `json:"kind"`
	Name string `json:"name"`
	Size int64  `json:"size"`
	Hash string `json:"hash,omitempty"` // sha256:…
}

// manifestEnd is the manifest's last line.
type manifestEnd struct {
	Entries int    `json:"entries"`
	Hash    string `json:"manifest_hash"` // of all lines before it
}

const (
	maxLine    = 16 << 10
	hashPrefix = "sha256:"
)

// ErrDamaged means that a backup is damaged. The error names the entry.
var ErrDamaged = errors.New("backup: damaged")

// ErrWrongKey means that not even the beginning of a sealed backup opens. A cipher can't tell that from damage, so
// it is also an ErrDamaged.
var ErrWrongKey = fmt.Errorf("wrong key: the backup was encrypted with another one; name that with -key FILE "+
	"(%w; with the right key it means %w)", sealed.ErrSealed, ErrDamaged)

// ErrNoKey means that a sealed backup was read without a key.
var ErrNoKey = errors.New("the backup is encrypted: its key is needed. Type it into a file, and add -key FILE")

// ErrNone means that a directory holds no complete backup.
var ErrNone = errors.New("backup: there is no finished backup in the directory")

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// check validates an entry. That matters because its name becomes a path.
func (e Entry) check() error {
	ok := e.Size >= 0
	switch e.Kind {
	case State, Outbox:
		ok = ok && e.Name == string(e.Kind)
	case File, Missing:
		ok = ok && isHash(e.Name) && (e.Kind == Missing || e.Hash == e.Name)
	case Extra:
		cleanPath := filepath.IsLocal(e.Name) && filepath.ToSlash(filepath.Clean(e.Name)) == e.Name
		ok = ok && cleanPath && len(e.Name) < 256
	default:
		ok = false
	}
	if !ok || (e.Kind != Missing && !isHash(e.Hash)) {
		return damaged("the manifest has an entry %q %q that cannot be", e.Kind, e.Name)
	}
	return nil
}

func isHash(h string) bool {
	digits, ok := strings.CutPrefix(h, hashPrefix)
	return ok && len(digits) == 64 && strings.Trim(digits, "0123456789abcdef") == ""
}

// manifestWriter writes a manifest line by line, and ends it with the hash of all lines.
type manifestWriter struct {
	out     *bufio.Writer
	sum     interface{ Sum([]byte) []byte }
	entries int
}

func newManifest(w io.Writer, about About) (*manifestWriter, error) {
	sum := sha256.New()
	m := &manifestWriter{out: bufio.NewWriterSize(io.MultiWriter(w, sum), 64<<10), sum: sum}
	return m, m.line(about)
}

func (m *manifestWriter) line(v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	_, err = m.out.Write(append(b, '\n'))
	return err
}

func (m *manifestWriter) add(e Entry) error {
	m.entries++
	return m.line(e)
}

func (m *manifestWriter) close() error {
	if err := m.out.Flush(); err != nil {
		return err
	}
	if err := m.line(manifestEnd{Entries: m.entries, Hash: hashPrefix + hex.EncodeToString(m.sum.Sum(nil))}); err != nil {
		return err
	}
	return m.out.Flush()
}

// readManifest returns the backup's description and calls visit for each entry. The entries are known to be
// intact only once it has returned without an error.
func readManifest(r io.Reader, visit func(Entry) error) (About, error) {
	in := bufio.NewScanner(r)
	in.Buffer(make([]byte, 0, maxLine), maxLine)
	sum := sha256.New()
	var about About
	if !in.Scan() && errors.Is(in.Err(), sealed.ErrSealed) {
		return about, ErrWrongKey
	}
	if json.Unmarshal(in.Bytes(), &about) != nil || about.Format != Format {
		return about, errors.Join(damaged("the manifest is none of %q", Format), in.Err())
	}
	entries := 0
	for {
		_, _ = sum.Write(append(in.Bytes(), '\n')) // hashes the previous line, so the last line is left out
		if !in.Scan() {
			return about, errors.Join(damaged("the manifest is cut after %d entries", entries), in.Err())
		}
		var line struct {
			Entry
			Entries      int    `json:"entries"`
			ManifestHash string `json:"manifest_hash"`
		}
		if err := json.Unmarshal(in.Bytes(), &line); err != nil {
			return about, damaged("line %d of the manifest cannot be read", entries+2)
		}
		if isLastLine := line.ManifestHash != ""; isLastLine {
			matches := line.ManifestHash == hashPrefix+hex.EncodeToString(sum.Sum(nil)) && line.Entries == entries
			if !matches || in.Scan() { // nothing may follow the last line
				return about, damaged("the manifest was altered")
			}
			return about, in.Err()
		}
		entries++
		if err := line.check(); err != nil {
			return about, err
		}
		if err := visit(line.Entry); err != nil {
			return about, err
		}
	}
}
