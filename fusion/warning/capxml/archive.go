package capxml

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"path"
	"strings"

	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The limits of an archive. Its XML files together are limited like a single one.
const (
	MaxArchive = 32 << 20
	maxMembers = 200
)

// readZIP reads the XML files of an archive. Attachments, such as the signed paper, stay in the original.
func (f *file) readZIP(data []byte) error {
	if len(data) > MaxArchive {
		return refuse("warning_too_large", "an archive may have at most %d MB", MaxArchive>>20)
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // names are never used as paths
		return refuse("bad_archive", "the archive can't be read: %v", err)
	}
	if len(archive.File) > maxMembers {
		return refuse("warning_too_large", "the archive has more than %d files", maxMembers)
	}
	room := xmlfile.MaxSize
	for _, member := range archive.File {
		if name := path.Base(member.Name); !strings.EqualFold(path.Ext(name), ".xml") || strings.HasPrefix(name, ".") {
			continue
		}
		text, err := unpack(member, room)
		room -= len(text)
		if room < 0 {
			return refuse("warning_too_large", "the archive has more than %d MB of XML", xmlfile.MaxSize>>20)
		}
		if err == nil {
			err = f.readXML(text)
		}
		if err != nil && !errors.Is(err, warning.ErrFormat) { // XML of another kind is an attachment
			f.results = append(f.results, Result{Err: err})
		}
	}
	if len(f.results) == 0 {
		return refuse("bad_archive", "the archive contains no XML file with a warning")
	}
	return nil
}

// unpack returns at most one octet more than there is room for.
func unpack(member *zip.File, room int) ([]byte, error) {
	const encryptedFlag = 1
	if member.Flags&encryptedFlag != 0 {
		return nil, refuse("bad_archive", "%.100q has a password", member.Name)
	}
	var text []byte
	r, err := member.Open()
	if err == nil {
		defer func() { _ = r.Close() }()
		text, err = io.ReadAll(io.LimitReader(r, int64(room)+1))
	}
	if err != nil {
		return text, refuse("bad_archive", "%.100q can't be unpacked: %v", member.Name, err)
	}
	return text, nil
}
