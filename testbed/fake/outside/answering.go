package outside

import (
	"io"
	"net/http"
	"net/http/httptest"
)

// LoginPage is a page as a captive portal sends it.
const LoginPage = `<!DOCTYPE html><html><title>上网认证</title><form method="post"><input name="user"></form></html>`

// NewAnswering starts a system that answers every request with status 200 and the same body. Close ends it.
func NewAnswering(body string) *httptest.Server {
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the sender notices if either fails
		_, _ = io.WriteString(w, body)
	}))
}
