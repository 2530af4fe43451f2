package trustpage

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"log/slog"
	"mime"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

// serveSite serves the page by plain HTTP and beside an empty console, and returns both ports.
func serveSite(t *testing.T, name string) (plain, secure int) {
	t.Helper()
	a, cert := issue(t, name)
	console := httptest.NewUnstartedServer(nil)
	secure = console.Listener.Addr().(*net.TCPAddr).Port
	p, err := New(Site{CA: a.Root(), Port: secure, Shown: func(string) *tls.Certificate { return &cert }})
	if err != nil {
		t.Fatal(err)
	}
	console.Config.Handler, console.Config.ErrorLog = p.Beside(http.NotFoundHandler()), log.New(io.Discard, "", 0)
	console.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
	console.StartTLS()
	t.Cleanup(console.Close)
	l, err := Settings{Listen: "127.0.0.1:0"}.Open(t.Context(), "", false, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- l.Serve(t.Context(), p.Alone()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l.Port(), secure
}

// The test installs the CA by the page's own download and command.
func TestChromiumTrustsTheSiteByWhatThePageSays(t *testing.T) {
	needs.Browser(t)
	needs.Programs(t, "certutil")
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	plain, secure := serveSite(t, "site.example")
	home := t.TempDir()
	open := func(home, url string) (read func(expression string) string, quit func()) {
		b, err := peer.StartChromium(ctx, peer.ChromiumConfig{
			Dir: home, Deaf: true, Microphone: speech.Sound{Rate: 48000, Samples: make([]float64, 4800)},
			Resolve: "MAP site.example 127.0.0.1, MAP * ~NOTFOUND",
		})
		must(err)
		quit = sync.OnceFunc(b.Close)
		t.Cleanup(quit)
		must(b.Open(ctx, url))
		return func(expression string) string {
			t.Helper()
			must(b.Until(ctx, expression))
			text, err := peer.Eval[string](ctx, b, expression)
			must(err)
			return text
		}, quit
	}
	const result = `document.querySelector('[data-result]:not([hidden]):not([data-result=busy], [data-result=silent])')?.dataset.result`

	// Without the CA the check fails.
	read, quit := open(t.TempDir(), fmt.Sprintf("http://site.example:%d/", plain))
	read(`(document.getElementById('check').click(), 'clicked')`)
	if got := read(result); got != "refused" {
		t.Fatalf("without the CA the check says %s", got)
	}
	// Install the CA as the page says.
	command := read(`[...document.querySelectorAll('code')].find((c) => c.textContent.includes('certutil')).textContent`)
	res, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d%s", plain, read(`document.querySelector('a.button').pathname`)))
	must(err)
	defer func() { _ = res.Body.Close() }()
	ca, err := io.ReadAll(res.Body)
	must(err)
	_, saveAs, err := mime.ParseMediaType(res.Header.Get("Content-Disposition"))
	must(err)
	must(os.WriteFile(filepath.Join(home, saveAs["filename"]), ca, 0o600))
	quit()
	install := exec.CommandContext(ctx, "sh", "-c", command)
	install.Dir, install.Env = home, append(os.Environ(), "HOME="+home)
	if output, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", command, err, output)
	}

	// With the CA the check passes, and the microphone opens.
	read, _ = open(home, fmt.Sprintf("https://site.example:%d/trust/#checked", secure))
	if got := read(result); got != "trusted" {
		t.Fatalf("with the CA the check says %s", got)
	}
	if got := read(`navigator.mediaDevices.getUserMedia({ audio: true }).then((s) => s.getAudioTracks()[0].readyState)`); got != "live" {
		t.Errorf("the microphone is %s", got)
	}
}
