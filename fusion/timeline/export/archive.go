package export

import (
	"archive/zip"
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"path"
	"time"
)

// archive writes the files of an export, and lists them. After a failure of the output it keeps that in err.
type archive struct {
	zip    *zip.Writer
	folder string
	at     time.Time
	files  []Listed
	err    error
}

// entry creates its file at the first octet, so a source that can't be opened leaves nothing behind.
type entry struct {
	*archive
	name string
	out  io.Writer
	hash hash.Hash
	size int64
}

func (e *entry) Write(p []byte) (n int, err error) {
	if e.out == nil && e.err == nil {
		header := &zip.FileHeader{Name: path.Join(e.folder, e.name), Method: zip.Deflate, Modified: e.at}
		if path.Dir(e.name) == filesFolder { // recordings and pictures wouldn't shrink
			header.Method = zip.Store
		}
		e.out, e.err = e.zip.CreateHeader(header)
	}
	if e.err == nil {
		n, e.err = io.MultiWriter(e.out, e.hash).Write(p)
	}
	e.size += int64(n)
	return n, e.err
}

// add stores what write gives, and returns its error.
func (a *archive) add(name string, items int, write func(io.Writer) error) error {
	e := &entry{archive: a, name: name, hash: sha256.New()}
	err := write(e)
	if err == nil {
		_, err = e.Write(nil) // an empty file is a file
	}
	if e.out != nil {
		a.files = append(a.files, Listed{name, e.size, hex.EncodeToString(e.hash.Sum(nil)), items})
	}
	return err
}

func (a *archive) addBytes(name string, items int, data []byte) {
	a.err = cmp.Or(a.err, a.add(name, items, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}))
}

// A browser lets a page in a folder load scripts, but not read files. So data comes as a call of this function.
const receiver = "guantongData"

// addData stores a value as a script. A slice of octets arrives in Base64.
func (a *archive) addData(name string, value any) {
	data, err := json.Marshal(value)
	a.err = cmp.Or(a.err, err)
	a.addBytes(name+".js", 0, fmt.Appendf(nil, "%s(%q, %s)\n", receiver, name, data))
}

// addList stores a list as a script with one item on each line.
func addList[T any](a *archive, name string, list []T) {
	var script bytes.Buffer
	fmt.Fprintf(&script, "%s(%q, [\n", receiver, name)
	for _, x := range list {
		data, err := json.Marshal(x)
		a.err = cmp.Or(a.err, err)
		script.Write(append(data, ",\n"...))
	}
	a.addBytes(name+".js", len(list), append(script.Bytes(), "])\n"...))
}

// seal adds the manifest and its signature, ends the archive, and returns the manifest's hash.
func (a *archive) seal(m Manifest, key ed25519.PrivateKey) (string, error) {
	m.Format, m.Key, m.Files = format, key.Public().(ed25519.PublicKey), a.files
	data, err := json.MarshalIndent(m, "", " ")
	a.addBytes(manifestName, 0, data)
	signature := ed25519.Sign(key, append([]byte(signedPrefix), data...))
	a.addBytes(signatureName, 0, base64.StdEncoding.AppendEncode(nil, signature))
	if err = cmp.Or(err, a.err); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x", sha256.Sum256(data)), a.zip.Close()
}
