package intake

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/guantong-net/guantong/fusion/basemap/mbtiles"
	"github.com/guantong-net/guantong/fusion/basemap/pmtiles"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// Options are what a check needs besides the file.
type Options struct {
	Region tile.Bounds              // where the site is
	Room   func(octets int64) error // fails if the disk can't spare that much
	// Progress is told the octets of each tile. An archive's tiles are read twice, and count half.
	Progress func(octets int)
	// Standard says that the tiles are known to be numbered as the file's format demands.
	Standard bool
}

// Result describes a good file.
type Result struct {
	Content     state.MapContent `json:"content"`
	Attribution string           `json:"attribution,omitempty"` // plain text
	Elsewhere   bool             `json:"elsewhere,omitempty"`   // it doesn't touch the site's region
	Unusable    int64            `json:"unusable,omitempty"`    // tiles that are damaged, or beside the grid
	FirstFlaw   string           `json:"first_flaw,omitempty"`
}

// Check reads a whole file. It may replace the file by one that Open can read.
func Check(ctx context.Context, name string, o Options) (Result, error) {
	head, err := headOf(name)
	var bad flaws
	switch {
	case err != nil:
	case strings.HasPrefix(head, pmtiles.Signature):
		o.Standard = true
	case strings.HasPrefix(head, mbtiles.Signature):
		err = tile.Damaged(mbtiles.Prepare(ctx, name, o.Room))
	default:
		progress := o.Progress
		o.Progress = func(octets int) { progress(octets / 2) }
		err = convertArchive(ctx, name, head, o, &bad)
	}
	if err != nil {
		return Result{}, err
	}
	f, err := Open(ctx, name)
	if err != nil {
		return Result{}, err
	}
	defer func() { _ = f.Close() }() // it was only read
	r, err := survey(ctx, f, o, &bad)
	if err != nil {
		return r, tile.Damaged(err)
	}
	r.Content.Hash, r.Content.Size, err = files.HashPlain(ctx, name, files.FullSpeed)
	return r, err
}

// Open opens a PMTiles or MBTiles file.
func Open(ctx context.Context, name string) (tile.File, error) {
	head, err := headOf(name)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(head, mbtiles.Signature) {
		return mbtiles.Open(ctx, name)
	}
	source, size, err := openSized(name)
	if err != nil {
		return nil, err
	}
	f, err := pmtiles.Open(source, size)
	if err != nil {
		return nil, errors.Join(err, source.Close())
	}
	return f, nil
}

func openSized(name string) (*os.File, int64, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, 0, err
	}
	f, err := os.Open(name)
	return f, info.Size(), err
}

// headOf returns enough of a file's start to tell its format.
func headOf(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	head, err := io.ReadAll(io.LimitReader(f, 512))
	return string(head), errors.Join(err, f.Close())
}
