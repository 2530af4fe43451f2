package page

import (
	"context"
	"crypto/subtle"
	"embed"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/guantong-net/guantong/testbed/demo/county"
)

//go:embed index.html *.css *.js
var files embed.FS

// County is what the page needs of package county.
type County interface {
	View(context.Context) county.View
	Use(id string, on bool) error
	Configuration(id string) ([]byte, error)
	Entrance(id string) (string, error)
	LogIn(ctx context.Context, id string) (county.Login, error)
}

// Page serves one county.
type Page struct {
	county County
	key    string
}

// New returns a page for those who know the key.
func New(c County, key string) *Page { return &Page{c, key} }

// Path is the page's path, and a secret.
func (p *Page) Path() string { return "/" + p.key + "/" }

// Handler serves the page and its requests.
func (p *Page) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /view", p.view)
	mux.HandleFunc("POST /controls/{id}", p.use(true))
	mux.HandleFunc("DELETE /controls/{id}", p.use(false))
	mux.HandleFunc("GET /configurations/{id}", p.configuration)
	mux.HandleFunc("GET /open/{id}", p.open)
	return p.behindKey(mux, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "请打开终端里显示的完整地址。\nOpen the whole address that the terminal shows.", http.StatusForbidden)
	}))
}

// behindKey passes requests with the key to inside, and all others to outside.
func (p *Page) behindKey(inside, outside http.Handler) http.Handler {
	inside = http.NewCrossOriginProtection().Handler(http.StripPrefix("/"+p.key, inside))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key, _, hasSlash := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
		if subtle.ConstantTimeCompare([]byte(key), []byte(p.key)) == 0 {
			outside.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Security-Policy", "default-src 'self'; img-src data:; frame-ancestors 'none'")
		w.Header().Set("Referrer-Policy", "no-referrer")
		w.Header().Set("Cache-Control", "no-store")
		if hasSlash {
			inside.ServeHTTP(w, r)
		} else {
			http.Redirect(w, r, p.Path(), http.StatusSeeOther)
		}
	})
}

func (p *Page) view(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(p.county.View(r.Context())) // it fails only if the browser is gone
}

func (p *Page) use(on bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := p.county.Use(r.PathValue("id"), on); err != nil {
			fail(w, r, err)
		}
	}
}

func (p *Page) configuration(w http.ResponseWriter, r *http.Request) {
	text, err := p.county.Configuration(r.PathValue("id"))
	if err != nil {
		fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = w.Write(text)
}

func (p *Page) open(w http.ResponseWriter, r *http.Request) {
	host, err := p.county.Entrance(r.PathValue("id"))
	if err != nil {
		fail(w, r, err)
		return
	}
	to := url.URL{Scheme: "http", Host: host, Path: p.Path() + r.PathValue("id"), RawQuery: r.URL.RawQuery}
	http.Redirect(w, r, to.String(), http.StatusSeeOther)
}

func inChinese(r *http.Request) bool { return r.URL.Query().Get("lang") == "zh" }

func fail(w http.ResponseWriter, r *http.Request, err error) {
	why, status := err.Error(), http.StatusConflict
	if refusal, ok := errors.AsType[county.Refusal](err); ok && inChinese(r) {
		why = refusal.ZH
	} else if errors.Is(err, county.ErrUnknown) {
		status = http.StatusNotFound
	}
	http.Error(w, why, status)
}
