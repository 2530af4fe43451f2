package trustpage

import (
	"bytes"
	"crypto/rand"
	"crypto/sha1"
	"crypto/tls"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/nodes/pki"
)

const siteName = "平江 <b>&"

// issue makes a CA, and its certificate for some names.
func issue(t *testing.T, names ...string) (*pki.Authority, tls.Certificate) {
	t.Helper()
	a, err := pki.NewAuthority("Guantong "+siteName, rand.Reader, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	chain, key, err := a.Issue(names, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cert, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	return a, cert
}

// newPage makes the page of a site whose name public.example has another CA's certificate.
func newPage(t *testing.T) *Page {
	t.Helper()
	a, own := issue(t, "site.example", "nat.example", "2001:db8::7")
	_, other := issue(t, "public.example")
	p, err := New(Site{Name: siteName, CA: a.Root(), Port: 8443, Announced: "https://nat.example", Shown: func(host string) *tls.Certificate {
		if host == "public.example" {
			return &other
		}
		return &own
	}})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// get makes a request with headers in pairs of name and value.
func get(h http.Handler, url string, headers ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, url, nil), httptest.NewRecorder()
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	h.ServeHTTP(w, r)
	return w
}

func TestTheGuideFitsTheDevice(t *testing.T) {
	h := newPage(t).Alone()
	for agent, want := range map[string]string{
		"Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Mobile Safari/537.36":                 "android",
		"Mozilla/5.0 (Android 14; Mobile; rv:140.0) Gecko/140.0 Firefox/140.0":                     "android",
		"Mozilla/5.0 (Linux; Android 12; HarmonyOS; NOH-AN00) Chrome/114.0 HuaweiBrowser/15.0":     "harmony",
		"Mozilla/5.0 (Phone; OpenHarmony 5.0) Chrome/114.0.0.0 Safari/537.36 ArkWeb/4.1.6.1":       "harmony",
		"Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) Version/18.4 Mobile/15E148 Safari": "iphone",
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) Chrome/140.0.0.0 Safari/537.36 Edg/140.0.0.0":   "windows",
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:140.0) Gecko/20100101 Firefox/140.0":         "firefox",
		"Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) Version/18.4 Safari/605.1.15":             "macos",
		"Mozilla/5.0 (X11; Linux loongarch64) Chrome/102.0.5005.200 Safari/537.36 UOS":             "linux",
	} {
		if page := get(h, "http://site.example/?for=toaster", "User-Agent", agent).Body.String(); !strings.Contains(page, `data-guide="`+want+`"`) {
			t.Errorf("%s doesn't get the guide %s", agent, want)
		}
		if page := get(h, "http://site.example/?for=macos", "User-Agent", agent).Body.String(); !strings.Contains(page, `data-guide="macos"`) {
			t.Errorf("%s can't choose another guide", agent)
		}
	}
}

func TestChineseIsForEverybodyWhoReadsIt(t *testing.T) {
	h := newPage(t).Alone()
	for _, c := range []struct{ query, accepted, want string }{
		{"", "", "zh"}, {"", "en-US,en;q=0.9,zh;q=0.8", "zh"}, {"", "en-GB", "en"}, {"?lang=zh", "en-GB", "zh"}, {"?lang=en", "zh-CN", "en"},
		{"", "ja", "en"}, {"", "de-DE,de;q=0.9", "en"}, {"", "*", "zh"},
	} {
		if page := get(h, "http://site.example/"+c.query, "Accept-Language",
			c.accepted).Body.String(); !strings.Contains(page, `data-lang="`+c.want+`"`) {
			t.Errorf("%+v: the page is in the wrong language", c)
		}
	}
}

func TestEveryGuideIsCompleteInBothLanguages(t *testing.T) {
	p := newPage(t)
	zh, en := p.languages["zh"], p.languages["en"]
	if !slices.Equal(slices.Sorted(maps.Keys(zh.Words)), slices.Sorted(maps.Keys(en.Words))) || len(zh.Guides) != len(en.Guides) {
		t.Fatal("the languages have different keys or guides")
	}
	same := func(a, b step) bool {
		return a.Download == b.Download && a.Type == b.Type && a.Screen.Press == b.Screen.Press && a.Screen.Control == b.Screen.Control
	}
	for i, g := range zh.Guides {
		if e := en.Guides[i]; g.ID != e.ID || g.Phone != e.Phone || !slices.EqualFunc(slices.Concat(g.Steps, g.Many), slices.Concat(e.Steps, e.Many), same) {
			t.Errorf("%s differs between the languages", g.ID)
		}
		for _, s := range slices.Concat(g.Steps, g.Many) {
			if s.Download != "" && (zh.Words[s.Download] == "" || get(p.Alone(), "/trust/"+s.Download).Code != http.StatusOK) {
				t.Errorf("%s offers %s, which has no label or no file", g.ID, s.Download)
			}
		}
		page := get(p.Alone(), "http://site.example/?for="+g.ID).Body.String()
		for _, want := range []string{"<svg", `id="check"`, FingerprintsOf(p.site.CA).SHA256, "平江 &lt;b&gt;&amp;"} {
			if !strings.Contains(page, want) || strings.Contains(page, siteName) {
				t.Errorf("%s lacks %s, or has the site's name as markup", g.ID, want)
			}
		}
	}
}

func TestThePageLeadsToTheConsoleAtTheSameHost(t *testing.T) {
	h := newPage(t).Alone()
	for url, want := range map[string]string{
		"http://site.example:8080/":       "https://site.example:8443",
		"http://[2001:db8::7]:8080/":      "https://[2001:db8::7]:8443",
		"http://nat.example:18080/":       "https://nat.example",
		"https://site.example:444/trust/": "https://site.example:444",
	} {
		if page := get(h, url).Body.String(); !strings.Contains(page, `data-console="`+want+`"`) || strings.Contains(page, `role="alert"`) {
			t.Errorf("%s doesn't lead to %s, or warns", url, want)
		}
	}
	if code := get(h, "http://a;b/").Code; code != http.StatusBadRequest {
		t.Errorf("an invalid host: %d", code)
	}
}

func TestThePageSaysWhenInstallingWouldNotHelp(t *testing.T) {
	p := newPage(t)
	for _, c := range []struct{ host, agent, want string }{
		{"203.0.113.5", "", "unknown_host"}, {"public.example", "", "other_issuer"}, {"site.example", "Android MicroMessenger/8.0", "inside_app"},
	} {
		page := get(p.Alone(), "http://"+c.host+"/", "User-Agent", c.agent).Body.String()
		if !strings.Contains(page, `role="alert">`+p.languages["zh"].Words[c.want]+"<") {
			t.Errorf("%+v: the page lacks the warning", c)
		}
	}
}

func TestPlainHTTPServesNothingElse(t *testing.T) {
	h := newPage(t).Alone()
	for _, path := range []string{"/m", "/index.html", "/api/v1/me", "/metrics", "/trust/zh.yaml", "/trust/ca.key"} {
		if code := get(h, path).Code; code != http.StatusNotFound {
			t.Errorf("%s: %d", path, code)
		}
	}
}

func TestTheDownloadsHoldTheCA(t *testing.T) {
	p := newPage(t)
	ca := p.site.CA

	crt := get(p.Alone(), "/trust/ca.crt")
	if got, err := pki.ParseCertificate(crt.Body.Bytes()); err != nil || !got.Equal(ca) {
		t.Errorf("ca.crt: %v", err)
	}

	var policy struct {
		Policies struct{ Certificates struct{ Install []string } }
	}
	err := json.Unmarshal(get(p.Alone(), "/trust/policies.json").Body.Bytes(), &policy)
	if files := policy.Policies.Certificates.Install; err != nil || len(files) != 1 || crt.Header().Get("Content-Disposition") != `attachment; filename="`+files[0]+`"` {
		t.Errorf("policies.json names %v, which isn't the download: %v", files, err)
	}

	var profile struct {
		Strings []string `xml:"dict>array>dict>string"`
		Data    string   `xml:"dict>array>dict>data"`
	}
	err = xml.Unmarshal(get(p.Alone(), "/trust/ca.mobileconfig").Body.Bytes(), &profile)
	if err != nil || profile.Data != base64.StdEncoding.EncodeToString(ca.Raw) || !slices.Contains(profile.Strings, ca.Subject.CommonName) {
		t.Errorf("ca.mobileconfig: %+v, %v", profile, err)
	}

	key, value, _ := strings.Cut(get(p.Alone(), "/trust/ca.reg").Body.String(), "]\r\n\"Blob\"=hex:")
	blob, err := hex.DecodeString(strings.NewReplacer(",", "", "\\\r\n  ", "").Replace(strings.TrimSpace(value)))
	// The last property is the certificate: its ID (32), the constant 1, and its length.
	certHeader := binary.LittleEndian.AppendUint32([]byte{32, 0, 0, 0, 1, 0, 0, 0}, uint32(len(ca.Raw)))
	if err != nil || !bytes.HasSuffix(blob, append(certHeader, ca.Raw...)) ||
		!strings.HasSuffix(key, fmt.Sprintf(`\ROOT\Certificates\%X`, sha1.Sum(ca.Raw))) {
		t.Errorf("ca.reg: %s: %x, %v", key, blob, err)
	}
}
