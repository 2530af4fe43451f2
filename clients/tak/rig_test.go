package tak_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/clients/tak/cot"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/takapp"
	"github.com/guantong-net/guantong/testbed/peer"
)

// The people and groups of apitest. Alice and Bob are in the first group, and Carol is in the second.
const (
	first, second     fusion.Number = 11001, 11002
	alice, bob, carol fusion.Number = 12001, 12002, 12003
)

// rig is a node with the real gateway, API and record.
type rig struct {
	*apitest.House
	ctx         context.Context
	gateway     *tak.Gateway
	admin, desk *peer.API
	kept        chan state.Alert // what the gateway hands on to be tried again
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (r *rig) ok(errs ...error) {
	r.T.Helper()
	if err := errors.Join(errs...); err != nil {
		r.T.Fatal(err)
	}
}

func newRig(t *testing.T) *rig {
	t.Parallel()
	r := newNode(t, apitest.Options{})
	return r
}

// deviceKey serves all devices. Under the race detector, finding a key may take longer than a request may.
var deviceKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) })

func newNode(t *testing.T, options apitest.Options) *rig {
	must(deviceKey()) // before any deadline begins
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	served, watch := &api.TAKGateway{}, leaks.New(t)
	options.Config = api.Config{TAK: served, TeamPlaces: true}
	r := &rig{ctx: ctx, House: apitest.New(t, options), kept: make(chan state.Alert, 16)}
	r.gateway = must(tak.New(ctx, tak.Settings{Listen: "127.0.0.1:0", MaxClients: 10}, tak.Deps{
		LogIn: r.API.TAKLogIn, Record: r.Record, Now: time.Now, Log: watch.Log(),
		Keep:      func(_, _ string, alert func() state.Alert) { r.kept <- alert() },
		Help:      r.Help.Hear,
		Authority: must(tak.NewAuthority([]byte("the site's"))), NewKey: deviceKey,
	}))
	served.Gateway = r.gateway
	t.Cleanup(watch.Run(r.gateway.Run))
	r.admin, r.desk = r.logIn("dave"), r.logIn("dora")
	return r
}

type gateRecord struct{ *apitest.Record }

func (g gateRecord) Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	return g.writeAs(ctx, "system", t, id, payload)
}

func (g gateRecord) writeAs(ctx context.Context, by string, t command.Type, id fusion.ID, payload any) error {
	now := time.Now().UnixMilli()
	result, err := g.Propose(ctx, must(command.New(t, id, uint64(now)<<16, now, by, payload)))
	return cmp.Or(err, result.Err())
}

func (r *rig) logIn(user string) *peer.API {
	c, _, err := peer.NewAPI(strings.TrimPrefix(r.URL, "https://"), r.Certificate).Login(r.ctx, user, apitest.Password)
	return must(c, err)
}

func (r *rig) until(what string, holds func() bool) {
	r.T.Helper()
	for !holds() {
		if !jobs.Pause(r.ctx, 5*time.Millisecond) {
			r.T.Fatal("never true: " + what)
		}
	}
}

func look[T any](r *rig, read func(*state.View) (T, error)) T {
	return must(state.Look(r.Record, read))
}

func (r *rig) messages() []state.Message {
	return look(r, func(v *state.View) ([]state.Message, error) { return v.Messages(state.MessageFilter{Limit: 100}) })
}

func (r *rig) message(text string) (m state.Message) {
	r.T.Helper()
	r.until("the record has "+text, func() bool {
		all := r.messages()
		i := slices.IndexFunc(all, func(m state.Message) bool { return strings.Contains(m.Text, text) })
		if i >= 0 {
			m = all[i]
		}
		return i >= 0
	})
	return m
}

func (r *rig) post(q wire.MessageRequest) (m state.Message) {
	q.Precedence = fusion.Routine
	r.ok(r.desk.Call(r.ctx, "POST", "/messages", q, &m))
	return m
}

func (r *rig) pack(q wire.TAKRequest) (p wire.TAKPackage) {
	r.T.Helper()
	r.ok(r.admin.Call(r.ctx, "POST", "/tak/devices", q, &p))
	return p
}

// tlsOf reads a package as an app does: its preferences name the key stores.
func tlsOf(p wire.TAKPackage) *tls.Config {
	archive := must(zip.NewReader(bytes.NewReader(p.ZIP), int64(len(p.ZIP))))
	preference := func(key string) string {
		entry := regexp.MustCompile(`key="` + key + `"[^>]*>(?:cert/)?([^<]*)<`)
		return string(entry.FindSubmatch(must(fs.ReadFile(archive, "config.pref")))[1])
	}
	key, certificate, _, err := pkcs12.DecodeChain(must(fs.ReadFile(archive, preference("certificateLocation"))),
		preference("clientPassword"))
	roots := x509.NewCertPool()
	roots.AddCert(must(pkcs12.DecodeTrustStore(must(fs.ReadFile(archive, preference("caLocation"))),
		preference("caPassword")))[0])
	return &tls.Config{RootCAs: roots,
		Certificates: []tls.Certificate{{Certificate: [][]byte{must(certificate, err).Raw}, PrivateKey: key}}}
}

// app is a TAK client that keeps all that it is sent.
type app struct {
	*rig
	conn *tls.Conn

	mu     sync.Mutex
	events []cot.Event
	closed bool
	atak   takapp.ATAK
}

func (r *rig) dial(config *tls.Config) *app { return r.dialWith(config, takapp.ATAK{}) }

// dialWith connects an app that has a map already.
func (r *rig) dialWith(config *tls.Config, atak takapp.ATAK) *app {
	a := &app{rig: r, conn: must(tls.Dial("tcp", r.gateway.Address(), config)), atak: atak}
	var reading sync.WaitGroup
	r.T.Cleanup(func() { _ = a.conn.Close(); reading.Wait() })
	reading.Go(func() {
		for events, closed := cot.NewReader(a.conn), false; !closed; {
			e, err := events.Next()
			a.mu.Lock()
			if closed = err != nil; !closed {
				a.events = append(a.events, e)
				a.atak.Receive(e)
			}
			a.closed = closed
			a.mu.Unlock()
		}
	})
	return a
}

// join connects and reports a first position, as apps do.
func (r *rig) join(p wire.TAKPackage) *app {
	a := r.dial(tlsOf(p))
	a.locate("ANDROID-1", 30.1)
	a.await("值班室")
	return a
}

func (r *rig) appOf(unit fusion.Number) *app { return r.join(r.pack(wire.TAKRequest{Unit: unit})) }

func (a *app) send(uid, kind string, at *cot.Point, detail ...cot.Element) {
	now := time.Now()
	_, err := a.conn.Write(cot.Append(nil, cot.Event{UID: uid, Type: kind, How: "m-g", Time: now,
		Stale: now.Add(time.Minute), Point: at, Detail: cot.Detail(detail...)}))
	a.ok(err)
}

func (a *app) locate(uid string, lat float64) {
	a.send(uid, cot.Unit, &cot.Point{Lat: lat, Lon: 120.1},
		cot.Tag("contact", "callsign", "指挥长", "endpoint", "*:-1:stcp"))
}

func (a *app) chat(room, text string, members ...string) {
	a.mu.Lock()
	copies := a.atak.Chat(room, text, members...)
	a.mu.Unlock()
	for _, e := range copies {
		_, err := a.conn.Write(cot.Append(nil, e))
		a.ok(err)
	}
}

// names returns what ATAK would show now.
func (a *app) names() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return strings.Join(a.atak.Shows(time.Now()), " ")
}

func (a *app) alert() {
	a.send("guantong-12003-9-1-1", cot.Alert, &cot.Point{Lat: 30.2, Lon: 120.2},
		cot.Tag("link", "uid", "guantong-12003"), cot.Tag("emergency", "type", "911 Alert").WithText("carol"))
}

// find returns the last event whose XML has all the parts.
func (a *app) find(parts ...string) (cot.Event, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, e := range slices.Backward(a.events) {
		xml := string(cot.Append(nil, e))
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(xml, part) }) {
			return e, true
		}
	}
	return cot.Event{}, false
}

func (a *app) await(parts ...string) (e cot.Event) {
	a.T.Helper()
	a.until("the app gets "+strings.Join(parts, ", "), func() (found bool) {
		e, found = a.find(parts...)
		return found
	})
	return e
}

func (a *app) awaitRemoval(e cot.Event) {
	a.T.Helper()
	a.await(cot.Delete, `<link uid="`+e.UID+`"`, "__forcedelete")
}

func (a *app) neverGot(texts ...string) {
	a.T.Helper()
	for _, text := range texts {
		if e, found := a.find(text); found {
			a.T.Errorf("the app got %s: %s", text, cot.Append(nil, e))
		}
	}
}

func (a *app) awaitEnd() {
	a.T.Helper()
	a.until("the connection ends", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return a.closed
	})
}
