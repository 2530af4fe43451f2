package capin

import (
	"archive/zip"
	"bytes"
	"context"
	"log/slog"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// record takes each warning once, as the real one does.
type record struct {
	mu       sync.Mutex
	taken    []string
	lists    []int // the length of each
	calls    int
	noQuorum bool
}

func (r *record) deps() Deps {
	return Deps{Receive: r.receive, Listed: r.listed, Log: slog.New(slog.DiscardHandler)}
}

func (r *record) listed(_ context.Context, l notify.List) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lists = append(r.lists, len(l.Warnings))
	return nil
}

func (r *record) receive(_ context.Context, x notify.Received) (notify.Taken, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.noQuorum {
		return notify.Taken{}, fusion.E(fusion.CutOff, "no_quorum", "no quorum")
	}
	r.calls++
	repeated := slices.Contains(r.taken, x.Warning.ID.Identifier)
	if !repeated {
		r.taken = append(r.taken, x.Warning.ID.Identifier)
	}
	return notify.Taken{Repeated: repeated}, nil
}

func (r *record) setNoQuorum(noQuorum bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noQuorum = noQuorum
}

func (r *record) identifiers() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.taken, " ")
}

func capOf(w warning.Warning) []byte {
	file, _, err := capxml.Write(w)
	return must(file, err)
}

func rainstorm(identifier string) []byte { return capOf(outside.Rainstorm(identifier, time.Now())) }

const nationalXML = `<alert xmlns="http://com.icss.amp"><identifier>33112441600000_20261201083000</identifier><sender>县气象台</sender>
<senderCode>33112441600000</senderCode><sendTime>2026-12-01 08:30:00+08:00</sendTime><status>Actual</status><msgType>Alert</msgType>
<scope>Public</scope><info><eventType>11B03</eventType><severity>Red</severity><headline>暴雨红色预警</headline></info></alert>`

func zipped(name, text string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	must(must(w.Create(name)).Write([]byte(text)))
	return must(&b, w.Close()).Bytes()
}

func fact(s transports.GatewayState, name string) string {
	if i := slices.IndexFunc(s.Facts, func(f transports.Fact) bool { return f.Name == name }); i >= 0 {
		return s.Facts[i].Value
	}
	return ""
}

func TestASenderLearnsWhatBecameOfItsFile(t *testing.T) {
	var r record
	s := must(NewSender(SenderSettings{Name: "weather", TokenFile: must(outside.TokenFile(t.TempDir()))}, r.deps()))
	var form bytes.Buffer
	parts := multipart.NewWriter(&form)
	must(must(parts.CreateFormFile("upload", "a.zip")).Write(zipped("A_ALERT.XML", nationalXML)))
	must(0, parts.Close())
	heartbeat := bytes.Replace(rainstorm("beat"), []byte("Actual"), []byte("System"), 1)
	for _, c := range []struct {
		name, token, kind string
		body              []byte
		noQuorum          bool
		status            int
		wantBody          string
	}{
		{name: "no token", body: rainstorm("a"), status: 401, wantBody: "wrong_token"},
		{name: "no quorum", token: outside.Token, body: rainstorm("a"), noQuorum: true, status: 503, wantBody: "no_quorum"},
		{name: "CAP", token: outside.Token, body: rainstorm("a"), status: 200, wantBody: `"taken"`},
		{name: "the same again", token: outside.Token, body: rainstorm("a"), status: 200, wantBody: `"repeated"`},
		{name: "a ZIP in a form", token: outside.Token, kind: parts.FormDataContentType(), body: form.Bytes(),
			status: 200, wantBody: `"taken"`},
		{name: "a heartbeat", token: outside.Token, body: heartbeat, status: 200, wantBody: `"ignored"`},
		{name: "no time", token: outside.Token, body: []byte("<alert><identifier>x</identifier></alert>"), status: 422, wantBody: `"refused"`},
		{name: "half a file", token: outside.Token, body: rainstorm("b")[:300], status: 400, wantBody: "xml"},
	} {
		r.setNoQuorum(c.noQuorum)
		w, request := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(c.body))
		request.Header = http.Header{"Authorization": {"Bearer " + c.token}, "Content-Type": {c.kind}}
		if s.ServeHTTP(w, request); w.Code != c.status || !strings.Contains(w.Body.String(), c.wantBody) {
			t.Errorf("%s: %d %s", c.name, w.Code, w.Body)
		}
	}
	if r.identifiers() != "a 33112441600000_20261201083000" || fact(s.State(), "received") != "2" ||
		s.State().Bad["wrong_token"] != 1 {
		t.Errorf("the record has %q; %+v", r.identifiers(), s.State())
	}
}
