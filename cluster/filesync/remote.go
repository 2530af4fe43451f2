package filesync

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	smallFile = 8 << 20 // files up to this size are fetched completely before they are opened
	readAhead = 256 << 10
	readLimit = 20 * time.Second
)

// Open opens a file wherever it is. If it isn't here, a small file is fetched first, so that its hash is
// checked and it stays here. Of a large one only the ranges that are read are fetched, while the whole file
// is put first in the background queue.
func (k *Keeper) Open(ctx context.Context, name string) (io.ReadSeekCloser, error) {
	f, err := k.store.OpenFile(name)
	if err == nil {
		return f, nil
	}
	if fusion.FaultOf(err) != fusion.NotFound {
		return nil, err
	}
	holders := k.locate(ctx, []string{name})[name]
	for i, from := range holders {
		sizes, failed := k.client.have(ctx, from, []string{name}, false)
		if failed != nil || sizes[0] < 0 {
			continue
		}
		if sizes[0] <= smallFile && k.fetched(ctx, from, name) {
			return k.store.OpenFile(name)
		}
		k.Want(name, Worth{Urgent: true, At: k.cfg.Now().UnixMilli()})
		return &remote{keeper: k, ctx: context.WithoutCancel(ctx), from: holders[i:], name: name, size: sizes[0]}, nil
	}
	return nil, err
}

// fetched fetches a file and reports whether it is here now.
func (k *Keeper) fetched(ctx context.Context, from Peer, name string) bool {
	err := k.get(ctx, from, name, false)
	return err == nil || fusion.ReasonOf(err) == "file_here"
}

// remote reads a file from other nodes. Use it from one goroutine.
type remote struct {
	keeper *Keeper
	ctx    context.Context
	from   []Peer // nodes that have the file; the first one is asked
	name   string
	size   int64
	at     int64
	buf    bytes.Buffer // data that follows at
}

// Read implements io.Reader. If the node that it reads from dies, it continues with another one.
func (r *remote) Read(b []byte) (int, error) {
	if r.at >= r.size {
		return 0, io.EOF
	}
	var err error
	for r.buf.Len() == 0 && len(r.from) > 0 {
		if err = r.fill(); err != nil {
			r.buf.Reset()
			r.from = r.from[1:]
		}
	}
	if r.buf.Len() == 0 {
		return 0, errors.Join(err, errLink)
	}
	n, err := r.buf.Read(b)
	r.at += int64(n)
	return n, err
}

func (r *remote) fill() error {
	ctx, cancel := context.WithTimeout(r.ctx, readLimit)
	defer cancel()
	size, err := r.keeper.client.fetch(ctx, r.from[0], r.name, r.at, readAhead, false, &r.buf)
	if err == nil && size != r.size {
		err = fusion.E(fusion.Broken, "other_size", "%s has changed its size", r.name)
	}
	return err
}

// Seek implements io.Seeker.
func (r *remote) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.at
	case io.SeekEnd:
		offset += r.size
	}
	if offset < 0 {
		return r.at, fusion.E(fusion.BadRequest, "bad_range", "before the beginning of %s", r.name)
	}
	if offset != r.at {
		r.buf.Reset()
	}
	r.at = offset
	return offset, nil
}

// Close implements io.Closer.
func (r *remote) Close() error {
	r.buf.Reset()
	return nil
}
