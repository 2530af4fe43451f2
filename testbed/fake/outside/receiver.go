package outside

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync"
)

// Token is the token and the secret of all these systems.
const Token = "a-token-for-tests-only"

// TokenFile writes Token to a file in a directory, and returns the file's name.
func TokenFile(dir string) (string, error) {
	name := filepath.Join(dir, "outside.token")
	return name, os.WriteFile(name, []byte(Token+"\n"), 0o600)
}

// log is a list to which many goroutines add.
type log[T any] struct {
	mu   sync.Mutex
	list []T
}

func (l *log[T]) add(x T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, x)
}

// Got returns what the system has taken so far, the oldest first.
func (l *log[T]) Got() []T {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.list)
}

// Request is what a Receiver got.
type Request struct {
	Header http.Header
	Body   []byte
}

// Receiver takes every request. Close ends it.
type Receiver struct {
	*httptest.Server
	log[Request]
}

// NewReceiver starts a Receiver.
func NewReceiver() *Receiver {
	x := &Receiver{}
	x.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			x.add(Request{r.Header, body})
		}
	}))
	return x
}
