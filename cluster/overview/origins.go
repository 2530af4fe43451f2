package overview

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// maxOrigins limits the URLs of one node's console.
const maxOrigins = 32

// Origins holds the URLs at which people open the console of each node. They survive a restart: when a node
// dies, the pages that it served fail over to this node, which must allow their origin (CORS).
type Origins struct {
	file string
	log  *slog.Logger

	mu    sync.Mutex
	nodes map[string][]string
}

// OpenOrigins reads the stored URLs. An unreadable file counts as empty, because the nodes send their URLs
// again.
func OpenOrigins(file string, log *slog.Logger) *Origins {
	o := &Origins{file: file, log: log, nodes: make(map[string][]string)}
	b, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(b, &o.nodes)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("by what names the console was opened is not known until the nodes say it again", "error", err)
	}
	return o
}

// learn stores the URLs that a node sends.
func (o *Origins) learn(node string, list []string) {
	list = slices.DeleteFunc(slices.Clone(list[:min(len(list), maxOrigins)]), func(s string) bool {
		return !isOrigin(s)
	})
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(list) == 0 || slices.Equal(o.nodes[node], list) {
		return
	}
	o.nodes[node] = list
	b, err := json.Marshal(o.nodes)
	if err == nil {
		err = osdir.WriteFile(o.file, b)
	}
	if err != nil {
		o.log.Warn("by what names the console is opened is not kept", "error", err)
	}
}

// All returns the URLs of all nodes, each once.
func (o *Origins) All() (list []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, some := range o.nodes {
		list = append(list, some...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// isOrigin reports whether s has the form in which browsers name a page's origin.
func isOrigin(s string) bool {
	host, secure := strings.CutPrefix(s, "https://")
	return secure && host != "" && len(host) <= 128 && strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]") == ""
}
