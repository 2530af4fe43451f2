package basemap

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
)

// NodePath is the path under which nodes ask one another about maps.
const NodePath = "/maps/"

// nodeTimeout limits the wait for another node's status or tile.
const nodeTimeout = 3 * time.Second

// Others reaches the site's other nodes.
type Others interface {
	// Names lists them, reachable or not.
	Names() []string
	// Ask sends a request to one of them, where ForNodes handles it.
	Ask(node string, r *http.Request) (*http.Response, error)
}

// Fetch returns a range of a map's file from another node, where PathOf finds it. The range may be shorter than
// length. After an error it is what has arrived. Package filesync implements it.
type Fetch func(ctx context.Context, node string, id fusion.ID, offset, length int64) ([]byte, error)

// PathOf returns where this node keeps a map's file, if it has it. It doesn't ask the record, which may be older
// here than at the node that copies the file.
func (l *Library) PathOf(id fusion.ID) string { return l.shelf.path(id) }

// ForNodes answers other nodes. Use it only for connections that are proved to come from a node of this site.
func (l *Library) ForNodes() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("GET "+NodePath+"status", func(w http.ResponseWriter, r *http.Request) {
		files, err := l.files()
		if err != nil {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(l.ownStatus(files)) // it fails only if the other node is gone
	})
	routes.HandleFunc("GET "+NodePath+"files/{id}", l.serveTo04)
	routes.HandleFunc("GET "+NodePath+"files/{id}/{z}/{x}/{y}", func(w http.ResponseWriter, r *http.Request) {
		if data, err := l.lendTile(r); err == nil {
			_, _ = w.Write(data)
		} else {
			http.NotFound(w, r)
		}
	})
	routes.HandleFunc("GET "+NodePath+"files/{id}/verify", func(w http.ResponseWriter, r *http.Request) {
		if id, err := fusion.ParseID(r.PathValue("id")); err == nil {
			l.shelf.doubt(id)
		} else {
			http.NotFound(w, r)
		}
	})
	return routes
}

func (l *Library) lendTile(r *http.Request) ([]byte, error) {
	id, badID := fusion.ParseID(r.PathValue("id"))
	a, err := tile.ParseAddress(r.PathValue("z"), r.PathValue("x"), r.PathValue("y"))
	if err = cmp.Or(badID, err); err != nil {
		return nil, err
	}
	return l.shelf.tile(r.Context(), id, a)
}

func (c Config) otherNames() []string {
	if c.Others == nil {
		return nil
	}
	return slices.Sorted(slices.Values(c.Others.Names()))
}

// ask returns the body of another node's good answer.
func (c Config) ask(ctx context.Context, node, path string, header http.Header) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, NodePath+path, nil)
	if err != nil {
		return nil, err
	}
	maps.Copy(r.Header, header)
	answer, err := c.Others.Ask(node, r)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode != http.StatusOK && answer.StatusCode != http.StatusPartialContent {
		return nil, errors.Join(fmt.Errorf("node %s answers %s", node, answer.Status), answer.Body.Close())
	}
	return answer.Body, nil
}

// get returns another node's short answer.
func (c Config) get(ctx context.Context, node, path string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	body, err := c.ask(ctx, node, path, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }()
	return tile.ReadAtMost(body, tile.MaxSize)
}
