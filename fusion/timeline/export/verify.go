package export

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

const maxManifest = 256 << 20 // octets: a million files

// Verdict is the result of a check.
type Verdict struct {
	Manifest Manifest
	Hash     string   // of the manifest, as the site's audit has it
	Signer   string   // the fingerprint of the key
	Faults   []string // none: the folder is as it was signed
}

// Verify checks an export, or a folder or ZIP file whose only folder is one. An error means that there is none, or
// that its manifest can't be trusted.
func Verify(files fs.FS) (v Verdict, err error) {
	if files, err = findExport(files); err != nil {
		return v, err
	}
	if v, err = readManifest(files); err != nil {
		return v, err
	}
	listed := map[string]bool{manifestName: true, signatureName: true}
	for _, x := range v.Manifest.Files {
		listed[x.Name] = true
		if fault := check(files, x); fault != "" {
			v.Faults = append(v.Faults, x.Name+" "+fault)
		}
	}
	err = fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && !listed[name] && !leftByFileManager(name) {
			v.Faults = append(v.Faults, fmt.Sprintf("%q was added", name))
		}
		return err
	})
	return v, err
}

// leftByFileManager reports whether Windows or macOS may have written a file when somebody looked into a folder.
func leftByFileManager(name string) bool {
	base := path.Base(name)
	return slices.Contains([]string{"Thumbs.db", "desktop.ini", ".DS_Store"}, base) || strings.HasPrefix(base, "._")
}

func findExport(files fs.FS) (fs.FS, error) {
	if _, err := fs.Stat(files, manifestName); err == nil {
		return files, nil
	}
	found, err := fs.Glob(files, "*/"+manifestName)
	if err != nil || len(found) != 1 {
		return nil, cmp.Or(err, errors.New("no "+manifestName+" is there: name the folder of one export, or its ZIP file"))
	}
	return fs.Sub(files, path.Dir(found[0]))
}

func readAtMost(files fs.FS, name string, limit int64) ([]byte, error) {
	f, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return io.ReadAll(io.LimitReader(f, limit))
}

func readManifest(files fs.FS) (v Verdict, err error) {
	data, err := readAtMost(files, manifestName, maxManifest)
	if err == nil {
		err = json.Unmarshal(data, &v.Manifest)
	}
	if err != nil {
		return v, fmt.Errorf("%s can't be read, so it was changed: %w", manifestName, err)
	}
	if v.Manifest.Format != format {
		return v, fmt.Errorf("%s has the format %.40q: only the export of a review (%s) is signed",
			manifestName, v.Manifest.Format, format)
	}
	text, err := readAtMost(files, signatureName, 1<<10)
	if err != nil {
		return v, fmt.Errorf("the signature is missing: %w", err)
	}
	signature, _ := base64.StdEncoding.Strict().AppendDecode(nil, text) // a damaged one doesn't match
	key := v.Manifest.Key
	if len(key) != ed25519.PublicKeySize || !ed25519.Verify(key, append([]byte(signedPrefix), data...), signature) {
		return v, fmt.Errorf("the signature doesn't match: %s or %s was changed", manifestName, signatureName)
	}
	v.Hash, v.Signer = fmt.Sprintf("%x", sha256.Sum256(data)), Fingerprint(key)
	return v, nil
}

// lineCounter counts the ends of lines.
type lineCounter int

func (n *lineCounter) Write(p []byte) (int, error) {
	*n += lineCounter(bytes.Count(p, []byte("\n")))
	return len(p), nil
}

// check says what is wrong with a file, or nothing.
func check(files fs.FS, x Listed) string {
	f, err := files.Open(x.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return "is missing"
	} else if err != nil {
		return "can't be read: " + err.Error()
	}
	defer func() { _ = f.Close() }()
	hash, lines := sha256.New(), lineCounter(0)
	size, err := io.Copy(io.MultiWriter(hash, &lines), io.LimitReader(f, x.Size+1))
	const frame = 2 // the lines before and after a list's items
	switch items := int(lines) - frame; {
	case err != nil:
		return "was changed or is damaged: " + err.Error()
	case hex.EncodeToString(hash.Sum(nil)) == x.SHA256:
		return ""
	case x.Items > 0 && size < x.Size && items < x.Items:
		return fmt.Sprintf("was changed: it has %d of its %d items", max(items, 0), x.Items)
	}
	return "was changed"
}
