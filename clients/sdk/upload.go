package sdk

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// chunkSize is how many octets of a file one request carries.
const chunkSize = 256 << 10

// Upload stores a file and gives the attachment for a message. Called again after a failure, it continues
// where it stopped.
func (c *Client) Upload(ctx context.Context, name, mediaType string, r io.ReadSeeker) (state.Attachment, error) {
	h := sha256.New()
	size, err := io.Copy(h, r)
	if err != nil {
		return state.Attachment{}, fmt.Errorf("upload %s: %w", name, err)
	}
	a := state.Attachment{Hash: "sha256:" + hex.EncodeToString(h.Sum(nil)), Name: name, Type: mediaType, Size: size}
	for tries := len(c.endpoints()); ; tries-- {
		u, err := c.BeginUpload(ctx, NewID(), a)
		for err == nil && !u.Done {
			if _, err = r.Seek(u.Offset, io.SeekStart); err == nil {
				u, err = c.AppendUpload(ctx, u.ID, u.Offset, io.LimitReader(r, chunkSize))
			}
		}
		// Each node keeps unfinished uploads to itself, so the upload begins again at the next node.
		nodeChanged := err != nil && (unanswered(err) || fusion.ReasonOf(err) == "upload_unknown")
		if !nodeChanged || tries <= 1 || ctx.Err() != nil {
			return a, err
		}
	}
}

// BeginUpload announces a file.
func (c *Client) BeginUpload(ctx context.Context, id fusion.ID, a state.Attachment) (wire.Upload, error) {
	return post[wire.Upload](ctx, c, "/uploads", id, map[string]any{"name": a.Name, "type": a.Type, "size": a.Size, "hash": a.Hash})
}

// AppendUpload sends the file's octets from offset on.
func (c *Client) AppendUpload(ctx context.Context, id fusion.ID, offset int64, r io.Reader) (wire.Upload, error) {
	h := http.Header{"Upload-Offset": {strconv.FormatInt(offset, 10)}}
	return call[wire.Upload](ctx, c, request{
		method: "PATCH", path: v1 + "/uploads/" + id.String(), body: r, contentType: "application/octet-stream",
		header: h,
	})
}
