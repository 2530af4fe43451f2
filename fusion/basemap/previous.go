package basemap

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// Nodes of release 0.4 copy maps by HTTP. This file keeps maps moving during the upgrade, and is deleted with the
// next release.

// runs04 reports whether a node has refused a Fetch because it doesn't know that request.
func runs04(err error) bool { return fusion.ReasonOf(err) == "unknown_request" }

func (l *Library) serveTo04(w http.ResponseWriter, r *http.Request) {
	if id, err := fusion.ParseID(r.PathValue("id")); err == nil {
		http.ServeFile(w, r, l.shelf.path(id))
	} else {
		http.NotFound(w, r)
	}
}

// fetchFrom04 returns what has arrived of a range. That release leaves the pace to the receiver.
func (c Config) fetchFrom04(ctx context.Context, node string, id fusion.ID, offset, length int64) []byte {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	length = min(length, 4<<20)
	span := http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", offset, offset+length-1)}}
	body, err := c.ask(ctx, node, "files/"+id.String(), span)
	if err != nil {
		return nil
	}
	defer func() { _ = body.Close() }()
	data, _ := io.ReadAll(files.Paced(ctx, io.LimitReader(body, length), c.RateFrom04)) // the next step gets the rest
	return data
}
