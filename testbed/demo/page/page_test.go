package page_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/testbed/demo/county"
	"github.com/guantong-net/guantong/testbed/demo/page"
)

type fakeCounty struct {
	page.County
	used    string
	refusal error
}

func (f *fakeCounty) Use(id string, on bool) error {
	f.used = fmt.Sprint(id, " ", on)
	return f.refusal
}

func (f *fakeCounty) LogIn(context.Context, string) (county.Login, error) {
	return county.Login{Token: "the-token", User: `"><img>`}, nil
}

func ask(h http.Handler, method, path string, header http.Header) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, "http://127.0.0.1:7000"+path, nil)
	r.Header = header
	h.ServeHTTP(w, r)
	return w
}

func TestOnlyThePageItselfWorksTheSwitches(t *testing.T) {
	own := http.Header{"Sec-Fetch-Site": {"same-origin"}}
	for _, c := range []struct {
		method, path string
		header       http.Header
		want         string
	}{
		{"POST", "/KEY/controls/cut", own, "cut true"},
		{"DELETE", "/KEY/controls/cut", nil, "cut false"},
		{"GET", "/KEY/controls/cut", own, ""},
		{"POST", "/controls/cut", own, ""},
		{"POST", "//controls/cut", own, ""},
		{"POST", "/KEYS/controls/cut", own, ""},
		{"POST", "/KEY/controls/cut", http.Header{"Sec-Fetch-Site": {"same-site"}}, ""},
		{"POST", "/KEY/controls/cut", http.Header{"Origin": {"http://127.0.0.1:7001"}}, ""},
	} {
		fake := &fakeCounty{}
		if ask(page.New(fake, "KEY").Handler(), c.method, c.path, c.header); fake.used != c.want {
			t.Errorf("%+v: got %q", c, fake.used)
		}
	}
}

func TestOnlyTheKeyLogsAVisitorIn(t *testing.T) {
	entrance := page.New(&fakeCounty{}, "KEY").Entrance(http.NotFoundHandler())
	for path, want := range map[string]bool{"/KEY/county": true, "/county": false, "/KEZ/county": false} {
		body := ask(entrance, "GET", path, nil).Body.String()
		if strings.Contains(body, "the-token") != want || strings.Contains(body, "<img") {
			t.Errorf("%s: %s", path, body)
		}
	}
}

func TestARefusalIsInTheVisitorsLanguage(t *testing.T) {
	h := page.New(&fakeCounty{refusal: county.Refusal{Text: county.Text{ZH: "断电", EN: "dark"}}}, "KEY").Handler()
	for lang, want := range map[string]string{"zh": "断电\n", "en": "dark\n"} {
		if w := ask(h, "POST", "/KEY/controls/ride?lang="+lang, nil); w.Code != http.StatusConflict || w.Body.String() != want {
			t.Errorf("%s: %d %q", lang, w.Code, w.Body)
		}
	}
}
