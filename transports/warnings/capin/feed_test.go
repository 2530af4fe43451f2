package capin

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// feedFixture is a feed with the server that it polls.
type feedFixture struct {
	*Feed
	record
	t       *testing.T
	files   sync.Map
	sent    atomic.Int32 // files that the server has sent in full
	started time.Time
}

func newFeedFixture(t *testing.T) *feedFixture {
	p := &feedFixture{t: t, started: time.Now()}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		file, found := p.files.Load(r.URL.Path)
		if !found {
			http.NotFound(w, r)
			return
		}
		tag := fmt.Sprintf(`"%x"`, sha256.Sum256(file.([]byte)))
		if w.Header().Set("ETag", tag); r.Header.Get("If-None-Match") != tag {
			p.sent.Add(1)
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file.([]byte)))
	}))
	t.Cleanup(s.Close)
	p.Feed = must(NewFeed(FeedSettings{Peer: httpgate.Peer{Name: "feed", URL: s.URL + "/feed"}}, p.deps()))
	t.Cleanup(p.client.Close)
	return p
}

func (p *feedFixture) list(links ...string) {
	text := `<feed xmlns="http://www.w3.org/2005/Atom">`
	for _, link := range links {
		text += `<entry><link type="text/html" href="page"/><link type="application/cap+xml" href="` + link + `"/></entry>`
	}
	p.files.Store("/feed", []byte(text+"</feed>"))
}

// pollAfter polls as if some time had passed since the start.
func (p *feedFixture) pollAfter(d time.Duration) transports.GatewayState {
	now := p.started.Add(d)
	p.show(p.poll(p.t.Context(), now), p.started, now)
	return p.State()
}

func TestAFeedThatRepeatsItselfCostsLittleAndIsShownAsSilent(t *testing.T) {
	p := newFeedFixture(t)
	p.files.Store("/a", rainstorm("a"))
	p.files.Store("/copy", rainstorm("a"))
	p.list("a")
	for range 3 {
		p.pollAfter(time.Minute)
	}
	if p.identifiers() != "a" || p.sent.Load() != 2 {
		t.Fatalf("the record has %q after %d files", p.identifiers(), p.sent.Load())
	}
	// A feed that is empty for a moment stays up.
	p.list()
	if s := p.pollAfter(time.Hour); !s.Up || fact(s, "entries") != "0" {
		t.Errorf("empty for a moment: %+v", s)
	}
	// A copy of an old warning is no news, so after 72 h the feed is shown as silent.
	p.list("copy", "a")
	if s := p.pollAfter(73 * time.Hour); s.Fault != transports.FaultNoSignal || p.identifiers() != "a" || p.sent.Load() != 5 {
		t.Errorf("after %d files: %+v", p.sent.Load(), s)
	}
	p.files.Store("/b", capOf(outside.Rainstorm("b", p.started.Add(73*time.Hour))))
	p.list("b", "a")
	if s := p.pollAfter(74 * time.Hour); !s.Up || p.identifiers() != "a b" {
		t.Errorf("with news: %+v", s)
	}
}

func TestAFeedWithTooManyEntriesSaysSo(t *testing.T) {
	p := newFeedFixture(t)
	p.files.Store("/a", rainstorm("a"))
	p.list(slices.Repeat([]string{"a"}, maxEntries+1)...)
	if s := p.pollAfter(time.Minute); s.Bad["too_many_entries"] != 1 || p.identifiers() != "a" {
		t.Errorf("%+v", s)
	}
}

func TestAFeedThatStaysEmptyIsNotSafe(t *testing.T) {
	for _, body := range []string{"", "<rss><channel/></rss>"} {
		p := newFeedFixture(t)
		p.files.Store("/feed", []byte(body))
		if !p.pollAfter(time.Hour).Up || !strings.Contains(p.pollAfter(72*time.Hour).Why, "does not mean that there is no danger") {
			t.Errorf("%q: %+v", body, p.State())
		}
	}
}

func TestNoWarningOfAFeedIsLostToAFailure(t *testing.T) {
	p := newFeedFixture(t)
	for _, step := range []struct {
		name   string
		change func()
		why    string
	}{
		{"no feed", func() {}, "404"},
		{"a login page", func() { p.files.Store("/feed", []byte("<html>请登录</html>")) }, "not a warning"},
		{"the same page", func() {}, "not a warning"},
		{"listed before it exists", func() { p.list("a") }, "404"},
		{"no quorum", func() { p.files.Store("/a", rainstorm("a")); p.setNoQuorum(true) }, "quorum"},
		{"all is well", func() { p.setNoQuorum(false) }, ""},
	} {
		step.change()
		if s := p.pollAfter(time.Minute); s.Up != (step.why == "") || !strings.Contains(s.Why, step.why) {
			t.Errorf("%s: %+v", step.name, s)
		}
	}
	if p.identifiers() != "a" {
		t.Errorf("the record has %q", p.identifiers())
	}
}

func TestALinkToAnotherHostIsShownAndNotFollowed(t *testing.T) {
	p, other := newFeedFixture(t), outside.NewReceiver()
	defer other.Close()
	p.files.Store("/a", rainstorm("a"))
	p.list(other.URL+"/b", "a")
	p.pollAfter(time.Minute)
	if s := p.pollAfter(time.Minute); s.Up || s.Bad["host_not_configured"] != 1 || p.identifiers() != "a" || len(other.Got()) > 0 {
		t.Errorf("the record has %q; %+v", p.identifiers(), s)
	}
}

func TestAWarningThatWasLiftedDuringAnOutageIsNotHandedIn(t *testing.T) {
	p, first := newFeedFixture(t), outside.Rainstorm("a", time.Now().Add(-time.Hour))
	p.files.Store("/a", capOf(first))
	p.files.Store("/cancel", capOf(outside.Following(first, warning.Cancel)))
	p.files.Store("/feed", []byte(`<rss><channel><item><link>a</link><pubDate>Tue, 01 Dec 2026 08:30:00 +0800</pubDate></item>
		<item><link>cancel</link><pubDate>Tue, 01 Dec 2026 00:31:00 GMT</pubDate></item></channel></rss>`))
	if s := p.pollAfter(time.Minute); p.identifiers() != "a-cancel" || !s.Up {
		t.Errorf("the record has %q; %+v", p.identifiers(), s)
	}
}

func TestAFeedMayBeOneWarningOrContainThem(t *testing.T) {
	p := newFeedFixture(t)
	_, embedded, _ := strings.Cut(string(rainstorm("c")), "?>")
	for _, body := range [][]byte{rainstorm("a"), rainstorm("b"), zipped("a.xml", nationalXML),
		[]byte(`<feed><entry><link href="page"/><content>` + embedded + `</content></entry></feed>`)} {
		p.files.Store("/feed", body)
		for range unconditionalEvery {
			if s := p.pollAfter(time.Minute); !s.Up {
				t.Fatalf("%+v", s)
			}
		}
	}
	if p.identifiers() != "a b 33112441600000_20261201083000 c" || p.calls != 4 {
		t.Errorf("the record has %q after %d calls", p.identifiers(), p.calls)
	}
}

func FuzzEntriesHaveAbsoluteLinks(f *testing.F) {
	f.Add(`<rss><channel><item><enclosure url="a.cap"/><guid>urn:x</guid><pubDate>1 Dec 26 08:30 UT</pubDate></item></channel></rss>`)
	base := must(url.Parse("https://a.example/feed"))
	f.Fuzz(func(t *testing.T, text string) {
		root, _, _ := xmlfile.Parse([]byte(text))
		for _, e := range entriesOf(root, base) {
			if !strings.Contains(e.link, ":") {
				t.Errorf("%q", e.link)
			}
		}
	})
}
