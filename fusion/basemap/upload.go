package basemap

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/intake"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/state"
)

// MaxPiece is the octets of an upload's largest piece.
const MaxPiece = 8 << 20

const maxFingerprint = 128 // octets

// Upload announces a file.
type Upload struct {
	Label state.MapLabel `json:"label"` // what the administrator says about it
	Size  int64          `json:"size"`  // octets
	// Fingerprint is any text by which the client knows the file again. An unfinished upload with the same
	// fingerprint and size is continued.
	Fingerprint string `json:"fingerprint,omitempty"`
}

// BeginUpload begins or continues an upload. The job's Done is the offset of the next piece.
func (l *Library) BeginUpload(id fusion.ID, by User, u Upload) (Job, error) {
	switch {
	case u.Size <= 0:
		return Job{}, tile.Refuse("map_empty", "the file is empty")
	case u.Size > intake.MaxSize:
		return Job{}, tile.Refuse("map_too_large", "a base map has at most 50 GB")
	case len(u.Fingerprint) > maxFingerprint:
		return Job{}, tile.Refuse("too_large", "a fingerprint has at most %d octets", maxFingerprint)
	}
	j := Job{ID: id, Label: u.Label, State: Uploading, Total: u.Size}
	return l.begin(savedJob{Job: j, User: by, Fingerprint: cmp.Or(u.Fingerprint, id.String())}, u.Size)
}

// Append stores the next piece of an upload on the disk. The last piece starts the check.
func (l *Library) Append(id fusion.ID, offset int64, piece []byte) (Job, error) {
	return l.jobs.change(id, func(j *savedJob) error {
		switch {
		case j.State != Uploading || offset != j.Done:
			return fusion.E(fusion.Conflict, "map_offset", "the job is %s, at offset %d", j.State, j.Done)
		case int64(len(piece)) > j.Total-j.Done:
			return tile.Refuse("too_large", "the file is longer than was announced")
		}
		if err := l.cfg.room(j.Total - j.Done); err != nil {
			return err
		}
		if err := writeAt(l.jobs.file(id), offset, bytes.NewReader(piece)); err != nil {
			return fmt.Errorf("store a piece of a map: %w", err)
		}
		if j.Done += int64(len(piece)); j.Done == j.Total {
			j.State, j.Done = Checking, 0
		}
		return nil
	})
}

// writeAt writes into a file, and waits for the disk.
func writeAt(name string, offset int64, r io.Reader) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.NewOffsetWriter(f, offset), r)
	return errors.Join(err, f.Sync(), f.Close())
}
