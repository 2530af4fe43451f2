package page

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
)

// Entrance adds the visitor's way in to a node's console. It has to be at the console's own origin, since it
// writes the cookie and the browser's storage there.
func (p *Page) Entrance(console http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /enter.js", http.FileServerFS(files))
	mux.HandleFunc("GET /{id}", p.enter)
	return p.behindKey(mux, console)
}

func (p *Page) enter(w http.ResponseWriter, r *http.Request) {
	login, err := p.county.LogIn(r.Context(), r.PathValue("id"))
	if err != nil {
		fail(w, r, err)
		return
	}
	data, _ := json.Marshal(login) // it has only texts and numbers
	fmt.Fprintf(w, `<!doctype html><body data-login="%s"><script type="module" src="enter.js"></script>`,
		html.EscapeString(string(data)))
}
