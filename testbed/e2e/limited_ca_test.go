package e2e

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

// openPhone starts a Chromium with a touch screen, for which all examples' names lead to this machine.
func openPhone(ctx context.Context, t *testing.T, c peer.ChromiumConfig) *deskPage {
	t.Helper()
	c.Dir, c.Deaf, c.Touch, c.Width, c.Height = t.TempDir(), true, true, 390, 844
	c.Resolve = "MAP *.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
	browser, err := peer.StartChromium(ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(browser.Close)
	return &deskPage{Chromium: browser, t: t, ctx: ctx}
}

// websiteWithSiteKey serves a name with a certificate from the site's key and the console's chain.
func (b *bench) websiteWithSiteKey(t *testing.T, name string) (url string) {
	t.Helper()
	cert, certErr := os.ReadFile(filepath.Join(b.Data(), "keys", "ca.pem"))
	key, keyErr := os.ReadFile(filepath.Join(b.Data(), "keys", "ca.key"))
	ca, caErr := pki.LoadAuthority(cert, key, rand.Reader)
	console, err := tls.Dial("tcp", b.HTTP, b.clientTLS(t))
	if err := errors.Join(certErr, keyErr, caErr, err); err != nil {
		t.Fatal(err)
	}
	cert, key, certErr = ca.Issue([]string{name}, time.Now())
	pair, err := tls.X509KeyPair(cert, key)
	if err := errors.Join(certErr, err, console.Close()); err != nil {
		t.Fatal(err)
	}
	for _, bridge := range console.ConnectionState().PeerCertificates[1:] {
		pair.Certificate = append(pair.Certificate, bridge.Raw)
	}
	site := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	site.TLS, site.Config.ErrorLog = &tls.Config{Certificates: []tls.Certificate{pair}}, log.New(io.Discard, "", 0)
	site.StartTLS()
	t.Cleanup(site.Close)
	return strings.Replace(site.URL, "127.0.0.1", name, 1)
}

func TestChromiumTrustsALimitedCAOnlyForTheSite(t *testing.T) {
	needs.Browser(t)
	needs.Programs(t, "certutil")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	b := ownServer(t)
	if _, err := b.Tool(ctx, "ca", "limit", "gt.example"); err != nil {
		t.Fatal(err)
	}
	phone := openPhone(ctx, t, peer.ChromiumConfig{
		Authority:  filepath.Join(b.Data(), "keys", "limited-ca.pem"),
		Microphone: speech.Sound{Rate: 48000, Samples: make([]float64, 4800)},
	})
	// The phone's CA is now neither the oldest nor the newest.
	_, err := b.Tool(ctx, "ca", "limit", "later.example")
	phone.must(err)
	eventually(t, "the page has the newest CA", func() bool {
		page, _ := b.API().Raw(ctx, http.MethodGet, "/trust/", nil, nil)
		return strings.Contains(string(page), "later.example")
	})
	phone.must(phone.Open(ctx, "https://"+b.HTTP+"/trust/?lang=zh#checked"))
	phone.until(`document.querySelector('[data-result=trusted]')?.hidden === false`)
	phone.until(`(document.querySelector('dl').scrollIntoView(), true)`)
	phone.saveScreenshot("limits")
	phone.must(phone.Open(ctx, b.websiteWithSiteKey(t, "gt.example")))
	err = phone.Open(ctx, b.websiteWithSiteKey(t, "bank.example"))
	if err == nil || !strings.Contains(err.Error(), "ERR_CERT_") {
		t.Errorf("another website: %v", err)
	}
}
