package capin

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func fileWith(t *testing.T, content []byte) string {
	name := filepath.Join(t.TempDir(), "key")
	return must(name, os.WriteFile(name, content, 0o600))
}

func listFixture(t *testing.T, s FeedSettings, serve http.HandlerFunc) *feedFixture {
	p, server := &feedFixture{t: t, started: time.Now()}, httptest.NewServer(serve)
	t.Cleanup(server.Close)
	s.Name, s.URL, s.Area = "feed", server.URL+s.URL, []string{"331124"}
	p.Feed = must(NewFeed(must(s, s.Check()), p.deps()))
	t.Cleanup(p.client.Close)
	return p
}

func TestEveryPageOfAListIsReadAndEachEntryTakenOnce(t *testing.T) {
	p := listFixture(t, FeedSettings{}, func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, `{"data":{"page":{"totalPage":3,"list":[{"alertid":"a%s","issuetime":%q,"title":"雨"}]}}}`,
			r.FormValue("pageNo"), "2999/01/01 08:00")
	})
	p.pollAfter(0)
	if s := p.pollAfter(time.Minute); !s.Up || p.identifiers() != "a a2 a3" || p.calls != 3 || p.sourceTime().IsZero() {
		t.Errorf("%s in %d calls: %+v", p.identifiers(), p.calls, s)
	}
}

func TestAChangedFormAndARefusalAreShownWithoutTheKey(t *testing.T) {
	settings := FeedSettings{Account: Account{Service: qweather, KeyFile: fileWith(t, []byte("the-key\n"))}}
	for body, want := range map[string]string{
		`{"code":"200","warning":[]}`:                            "",
		`{"code":"200","items":[]}`:                              "form changed",
		`{"warning":[{"name":"暴雨"}]}`:                            "form changed",
		`{"error":{"status":403,"detail":"the-key: no credit"}}`: "…: no credit",
	} {
		p := listFixture(t, settings, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("X-QW-Api-Key") == "the-key" {
				_, _ = io.WriteString(w, body)
			}
		})
		p.pollAfter(0)
		s := p.pollAfter(100 * time.Hour)
		if s.Up != (want == "") || !strings.Contains(s.Why, want) || strings.Contains(fmt.Sprint(s), "the-key") {
			t.Errorf("%s: %+v", body, s)
		}
	}
}

func TestCaiyunsSignatureIsThatOfItsPublishedExample(t *testing.T) {
	c, header := credentials{key: "your_app_key", secret: "your_app_secret"}, http.Header{}
	address := c.sign("/v2.6/{key}/116.3176,39.9760/weather?hourlysteps=24&alert=true&dailysteps=1", header,
		time.Unix(1742791910, 0), "0195c68a-42e7-7243-bff2-ac97a78b837d")
	if header.Get("X-Cy-Signature") != "KfHsk3z2XfX6Yxox4Uf_VgyM0wHk6bWEyRqZ9QOJUYw=" ||
		!strings.Contains(address, c.key) {
		t.Errorf("%s: %v", address, header)
	}
}

func TestQWeathersTokenIsSignedWithTheKeyInTheFile(t *testing.T) {
	key, header := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), http.Header{}
	file := fileWith(t,
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))}))
	c := must(Account{Service: qweather, SecretFile: file, KeyID: "K", Project: "P"}.read())
	c.sign("", header, time.Unix(100, 0), "")
	parts := strings.Split(strings.TrimPrefix(header.Get("Authorization"), "Bearer "), ".")
	part := func(i int) []byte { return must(base64.RawURLEncoding.DecodeString(parts[i])) }
	if string(part(0))+string(part(1)) != `{"alg":"EdDSA","kid":"K"}{"exp":1000,"iat":70,"sub":"P"}` ||
		!ed25519.Verify(key.Public().(ed25519.PublicKey), []byte(parts[0]+"."+parts[1]), part(2)) {
		t.Errorf("%s %s", part(0), part(1))
	}
}

func TestOnlyAListThatWasReadWholeShowsWhatIsNoLongerListed(t *testing.T) {
	const page = `{"data":{"page":{"totalPage":2,"list":[{"alertid":"a%s","issuetime":"2999/01/01 08:00","title":"雨"}]}}}`
	for second, want := range map[string]string{
		fmt.Sprintf(page, "2"):                       "[2]",
		`{"data":{"page":{"list":[{"name":"暴雨"}]}}}`: "[]",
		"busy": "[]",
	} {
		p := listFixture(t, FeedSettings{}, func(w http.ResponseWriter, r *http.Request) {
			body := second
			if r.FormValue("pageNo") == "" {
				body = fmt.Sprintf(page, "1")
			}
			_, _ = io.WriteString(w, body)
		})
		if p.pollAfter(0); fmt.Sprint(p.lists) != want {
			t.Errorf("with the second page %s, lists of %v entries", second, p.lists)
		}
	}
}
