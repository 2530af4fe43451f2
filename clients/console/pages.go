package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"sync"
	"time"
)

// page is a file of the console.
type page struct {
	name    string // its extension gives the content type
	body    []byte
	etag    string
	gzipped func() []byte
}

// lazyPage reads a page at its first request: reading all would delay the server's start, and take memory.
type lazyPage func() (page, error)

// Pages serves the console's files. Their names don't change between versions, so browsers ask each
// time whether their copy is current.
func Pages() (http.Handler, error) {
	return servePages(func(_ string, body []byte) []byte { return body })
}

// servePages serves the files as edit returns them.
func servePages(edit func(name string, body []byte) []byte) (http.Handler, error) {
	files, err := Files()
	if err != nil {
		return nil, err
	}
	pages := make(map[string]lazyPage)
	err = fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		pages["/"+name] = readLater(files, name, edit)
		return nil
	})
	pages["/"], pages["/m"] = pages["/index.html"], pages["/m.html"]
	if err == nil {
		err = addHelp(pages, edit)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if to, moved := movedPages[r.URL.Path]; moved {
			http.Redirect(w, r, to, http.StatusFound)
			return
		}
		if read := pages[r.URL.Path]; read != nil {
			if p, err := read(); err == nil { // an embedded file that was listed can be read
				p.serve(w, r)
				return
			}
		}
		http.NotFound(w, r)
	}), err
}

func readLater(files fs.FS, name string, edit func(string, []byte) []byte) lazyPage {
	return sync.OnceValues(func() (page, error) { return readPage(files, name, edit) })
}

func readPage(files fs.FS, name string, edit func(string, []byte) []byte) (p page, err error) {
	p.name = name
	if p.body, err = fs.ReadFile(files, name); err != nil {
		return p, err
	}
	p.body = edit(name, p.body)
	p.etag = fmt.Sprintf("%x", sha256.Sum256(p.body))
	p.gzipped = sync.OnceValue(func() []byte { return compress(p.body) })
	return p, nil
}

func compress(body []byte) []byte {
	var gzipped bytes.Buffer
	z := gzip.NewWriter(&gzipped)
	_, _ = z.Write(body) // writing to a buffer never fails
	_ = z.Close()
	return gzipped.Bytes()
}

// serve sends the file compressed if the browser accepts that, because consoles may use a thin link.
func (p page) serve(w http.ResponseWriter, r *http.Request) {
	h, body, etag := w.Header(), p.body, p.etag
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body, etag = p.gzipped(), etag+"-gzip"
	}
	h.Set("Vary", "Accept-Encoding")
	h.Set("ETag", `"`+etag+`"`)
	h.Set("Cache-Control", "no-cache")
	http.ServeContent(w, r, p.name, time.Time{}, bytes.NewReader(body))
}
