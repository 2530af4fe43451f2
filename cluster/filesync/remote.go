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
	smallFile   = 8 << 20 // files up to this size are fetched completely before they are opened
	readAhead   = 256 << 10
	readTimeout = 20 * time.Second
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
		sizes, haveErr := k.client.have(ctx, from, []string{name}, withoutTouch)
		if haveErr != nil || sizes[0] < 0 { // negative: the node lacks the file
			continue
		}
		if sizes[0] <= smallFile && k.tryFetch(ctx, from, name) {
			return k.store.OpenFile(name)
		}
		k.Want(name, Worth{Urgent: true, At: k.cfg.Now().UnixMilli()})
		return &remoteFile{keeper: k, ctx: context.WithoutCancel(ctx), holders: holders[i:], name: name, size: sizes[0]}, nil
	}
	return nil, err
}

// tryFetch fetches a file and reports whether it is here now.
func (k *Keeper) tryFetch(ctx context.Context, from Peer, name string) bool {
	const background = false // a reader is waiting
	err := k.get(ctx, from, name, background)
	return err == nil || fusion.ReasonOf(err) == "file_here"
}

// remoteFile reads a file from other nodes. Use it from one goroutine.
type remoteFile struct {
	keeper  *Keeper
	ctx     context.Context
	holders []Peer // nodes that have the file; the first one is asked
	name    string
	size    int64
	pos     int64
	buf     bytes.Buffer // read-ahead data, from pos on
}

// Read implements io.Reader. If the node that it reads from dies, it continues with another one.
func (r *remoteFile) Read(b []byte) (int, error) {
	if r.pos >= r.size {
		return 0, io.EOF
	}
	var err error
	for r.buf.Len() == 0 && len(r.holders) > 0 {
		if err = r.fill(); err != nil {
			r.buf.Reset()
			r.holders = r.holders[1:]
		}
	}
	if r.buf.Len() == 0 {
		return 0, errors.Join(err, errLink)
	}
	n, err := r.buf.Read(b)
	r.pos += int64(n)
	return n, err
}

func (r *remoteFile) fill() error {
	ctx, cancel := context.WithTimeout(r.ctx, readTimeout)
	defer cancel()
	const background = false
	size, err := r.keeper.client.fetch(ctx, r.holders[0], r.name, r.pos, readAhead, background, &r.buf)
	if err == nil && size != r.size {
		err = fusion.E(fusion.Broken, "other_size", "%s has changed its size", r.name)
	}
	return err
}

// Seek implements io.Seeker.
func (r *remoteFile) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.pos
	case io.SeekEnd:
		offset += r.size
	}
	if offset < 0 {
		return r.pos, fusion.E(fusion.BadRequest, "bad_range", "before the beginning of %s", r.name)
	}
	if offset != r.pos {
		r.buf.Reset()
	}
	r.pos = offset
	return offset, nil
}

// Close implements io.Closer.
func (r *remoteFile) Close() error {
	r.buf.Reset()
	return nil
}
