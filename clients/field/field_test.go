package field_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const unit = fusion.Number(10811)

// memoryStore is a store that can be full or fail.
type memoryStore struct {
	mu  sync.Mutex
	mem *kv.Memory
	err error
}

func (m *memoryStore) View(f func(kv.Reader) error) error {
	m.mu.Lock()
	mem := m.mem.Clone() // a Scan marks the Memory, so two readers can't share one
	m.mu.Unlock()
	return f(mem)
}

func (m *memoryStore) Update(f func(kv.Tx) error) error {
	if m.err != nil {
		return m.err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	next := m.mem.Clone()
	if err := f(next); err != nil {
		return err
	}
	m.mem = next
	return nil
}

func credential(t *testing.T) pki.Credential {
	t.Helper()
	home, err := pki.NewAuthority("site 1", rand.Reader, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	key, err1 := home.LetterKey()
	box, err2 := home.BoxKey()
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	card := pki.Card{Site: 1, Name: "县", CA: home.Root().Raw, Key: key.Public().(ed25519.PublicKey), Box: box.PublicKey().Bytes()}
	c, _, err := pki.NewCredential(unit, "山口", 1, card, key, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

type device struct {
	t          *testing.T
	store      *memoryStore
	files      *files.Store
	credential pki.Credential
	terminal   *field.Terminal
	api        *field.API
}

func newDevice(t *testing.T) *device {
	d := &device{t: t, store: &memoryStore{mem: kv.NewMemory()}, credential: credential(t)}
	d.start()
	return d
}

// start opens the terminal again, with what its store holds.
func (d *device) start() {
	d.t.Helper()
	var err error
	if d.terminal, err = field.New(d.t.Context(), field.Config{
		Credential: d.credential, Incarnation: 1<<32 | 9, Store: d.store, Files: d.files,
	}); err != nil {
		d.t.Fatal(err)
	}
	d.api = field.NewAPI(d.terminal, "word", field.Extras{}, slog.New(slog.DiscardHandler))
}

func (d *device) call(method, path, body string) (int, map[string]any) {
	d.t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer word")
	w := httptest.NewRecorder()
	d.api.ServeHTTP(w, r)
	var out map[string]any
	if err := json.Unmarshal(w.Body.Bytes(), &out); err != nil {
		d.t.Fatalf("%s %s: %q: %v", method, path, w.Body, err)
	}
	return w.Code, out
}

func (d *device) messages() []field.Entry {
	d.t.Helper()
	list, err := d.terminal.Messages(state.MessageFilter{})
	if err != nil {
		d.t.Fatal(err)
	}
	return list
}

const messageBody = `{"id":"000102030405060708090a0b0c0d0e0f","to":[10001],"text":"桥断了","precedence":"flash","by":"王"}`

func TestAMessageIsAcceptedHereOnceAndSurvivesARestart(t *testing.T) {
	d := newDevice(t)
	for range 2 {
		if code, m := d.call("POST", "/v1/messages", messageBody); code != http.StatusOK ||
			m["where"] != "accepted_here" || m["by"] != "王" {
			t.Fatal(code, m)
		}
		d.start()
	}
	if list := d.messages(); len(list) != 1 || list[0].Text != "桥断了" || list[0].Precedence != fusion.Flash {
		t.Fatalf("%+v", list)
	}
	if code, m := d.call("POST", "/v1/messages", `{"to":[10001],"text":"普通"}`); code != http.StatusOK || m["precedence"] != "routine" {
		t.Fatal(code, m)
	}
	s, err := d.terminal.Status()
	if err != nil || s.Home.Site != 1 || s.Home.Waiting != 2 {
		t.Fatalf("%+v, %v", s, err)
	}
}

func TestWithoutTheTokenNothingIsToldOrTaken(t *testing.T) {
	d := newDevice(t)
	for _, header := range []string{"", "Bearer ", "Bearer wor", "Bearer word2", "word"} {
		r := httptest.NewRequest("POST", "/v1/messages", strings.NewReader(messageBody))
		r.Header.Set("Authorization", header)
		w := httptest.NewRecorder()
		d.api.ServeHTTP(w, r)
		if w.Code != http.StatusForbidden {
			t.Errorf("%q: %d", header, w.Code)
		}
	}
	if list := d.messages(); len(list) != 0 {
		t.Fatalf("%+v", list)
	}
}

func TestBadRequestsAreAnswered(t *testing.T) {
	d := newDevice(t)
	for _, x := range []struct {
		method, path, body string
		code               int
		reason             string
	}{
		{"POST", "/v1/messages", "{", 400, "bad_json"},
		{"POST", "/v1/messages", `{"to":[1],"text":"x","colour":"red"}`, 400, "bad_json"},
		{"POST", "/v1/messages", `{"to":[],"text":"x"}`, 400, "bad_recipients"},
		{"POST", "/v1/messages", `{"to":[5],"text":"x"}`, 400, "bad_number"},
		{"POST", "/v1/messages", `{"to":[10001],"text":"x","by":"a@b"}`, 400, "bad_name"},
		{"POST", "/v1/messages", `{"to":[10001],"text":"` + strings.Repeat("字", 30000) + `"}`, 400, "bad_json"},
		{"GET", "/v1/messages/zz", "", 400, "bad_id"},
		{"GET", "/v1/messages/000102030405060708090a0b0c0d0e0f", "", 404, "message_unknown"},
		{"GET", "/v1/messages?limit=501", "", 400, "bad_query"},
		{"PUT", "/v1/position", `{"lat":31}`, 400, "bad_position"},
		{"PUT", "/v1/position", `{"lat":91,"lon":0}`, 400, "bad_position"},
	} {
		code, m := d.call(x.method, x.path, x.body)
		fault, _ := m["error"].(map[string]any)
		if code != x.code || fault["reason"] != x.reason {
			t.Errorf("%s %s %.40s: %d %v", x.method, x.path, x.body, code, m)
		}
	}
}

func TestAFullDiskRefusesAndIsTriedAgainABrokenOneIsNot(t *testing.T) {
	d := newDevice(t)
	d.store.err = fusion.E(fusion.Full, "disk_reserve", "no room")
	if code, m := d.call("POST", "/v1/messages", messageBody); code != http.StatusInsufficientStorage {
		t.Fatal(code, m)
	}
	d.store.err = nil
	if code, m := d.call("POST", "/v1/messages", messageBody); code != http.StatusOK {
		t.Fatal(code, m)
	}
	d.store.err = io.ErrUnexpectedEOF
	other := strings.Replace(messageBody, "0001", "0002", 1)
	if code, m := d.call("POST", "/v1/messages", other); code != http.StatusInternalServerError {
		t.Fatal(code, m)
	}
	d.store.err = nil // nobody knows whether it was written: only a restart reads the disk again
	if code, m := d.call("POST", "/v1/messages", other); code != http.StatusInternalServerError {
		t.Fatal(code, m)
	}
	if code, _ := d.call("GET", "/v1/messages", ""); code != http.StatusInternalServerError {
		t.Fatal("messages are listed after the store failed, though they may not be on the disk")
	}
	d.start()
	if code, m := d.call("POST", "/v1/messages", other); code != http.StatusOK {
		t.Fatal(code, m)
	}
}

func TestAnotherTerminalsRecordIsNotTakenUp(t *testing.T) {
	d := newDevice(t)
	if _, err := field.New(t.Context(), field.Config{
		Credential: d.credential, Incarnation: 2<<32 | 1, Store: d.store,
	}); err == nil {
		t.Fatal("the terminal opened the record of another incarnation")
	}
}

func TestAClockFromBeforeTheCredentialIsNotBelieved(t *testing.T) {
	d := newDevice(t)
	if code, m := d.call("POST", "/v1/messages", messageBody); code != http.StatusOK {
		t.Fatal(code, m)
	}
	last := d.messages()[0].At
	wrong := time.UnixMilli(0) // as if the clock's battery were empty
	var err error
	d.terminal, err = field.New(t.Context(), field.Config{
		Credential: d.credential, Incarnation: 1<<32 | 9, Store: d.store, Now: func() time.Time { return wrong },
	})
	if err != nil {
		t.Fatal(err)
	}
	e, err := d.terminal.Write(t.Context(), "field", field.Draft{To: []fusion.Number{10001}, Text: "时钟不对", Precedence: fusion.Flash})
	if err != nil || e.At < last || e.At > last+60_000 {
		t.Fatalf("%d after %d, %v", e.At, last, err)
	}
}

func TestAnAlertSaysWhereTheTerminalIs(t *testing.T) {
	d := newDevice(t)
	if code, m := d.call("PUT", "/v1/position", `{"lat":31.5,"lon":103.25,"accuracy":8}`); code != http.StatusOK {
		t.Fatal(code, m)
	}
	code, m := d.call("POST", "/v1/alerts", `{"text":"被困"}`)
	if code != http.StatusOK || m["lat"] != 31.5 || m["state"] != "raised" {
		t.Fatal(code, m)
	}
}

func TestEventsWaitUntilSomethingHappens(t *testing.T) {
	c := credential(t)
	bubble.Test(t, func(t *testing.T) {
		d := &device{t: t, store: &memoryStore{mem: kv.NewMemory()}, credential: c}
		d.start()
		s, err := d.terminal.Status()
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		done := make(chan error, 1)
		go func() { done <- d.terminal.Record().Wait(ctx, s.Event) }()
		synctest.Wait()
		select {
		case err := <-done:
			t.Fatal("Wait returned before any event:", err)
		default:
		}
		if _, err := d.terminal.Write(ctx, "field", field.Draft{To: []fusion.Number{10001}, Text: "到", Precedence: fusion.Routine}); err != nil {
			t.Fatal(err)
		}
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	})
}

func TestTheDescriptionNamesEveryCallAndNoOther(t *testing.T) {
	var doc struct {
		Paths map[string]map[string]any `yaml:"paths"`
	}
	if err := yaml.Unmarshal(field.OpenAPI, &doc); err != nil {
		t.Fatal(err)
	}
	described := make(map[string]bool)
	for path, methods := range doc.Paths {
		for method := range methods {
			described[strings.ToUpper(method)+" "+path] = true
		}
	}
	delete(described, "GET /openapi.yaml")
	for _, call := range newDevice(t).api.Calls() {
		if !described[call] {
			t.Errorf("%s is not described", call)
		}
		delete(described, call)
	}
	for call := range described {
		t.Errorf("%s is described, but has no handler", call)
	}
}

// Both ends compute the ID. An ID that was refused isn't used again.
func TestATextsIDTakesNoOctetsOfAThinBearer(t *testing.T) {
	d := newDevice(t)
	for i, text := range []string{"一", "", "二", "三"} { // the empty text is refused
		if i == 3 {
			d.start()
		}
		_, err := d.terminal.Write(t.Context(), "王", field.Draft{To: []fusion.Number{10001}, Text: text, Precedence: fusion.Flash})
		if (err != nil) != (text == "") {
			t.Errorf("%q: %v", text, err)
		}
	}
	if list := d.messages(); len(list) != 3 {
		t.Errorf("%d messages of 3", len(list))
	}
	const incarnation = 1<<32 | 9
	list, err := rulebook.Current.View(d.store.mem).Outgoing(1, incarnation, 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	computed := 0
	for _, o := range list {
		if o.ID == compact.ThinID(unit.Terminal(), incarnation, 1, o.Seq) {
			computed++
		}
	}
	if computed != 2 { // the message after the refused one has a random ID
		t.Errorf("%d of %d ops have an ID that the home site computes", computed, len(list))
	}
}

func TestATerminalWithoutAGroupAcceptsAMessageForTheDutyRoom(t *testing.T) {
	code, m := newDevice(t).call("POST", "/v1/messages", `{"to":[10000],"text":"救命"}`)
	if code != http.StatusOK || m["where"] != "accepted_here" {
		t.Error(code, m)
	}
}

type jumpFile struct{ jumps clock.Jumps }

func (f *jumpFile) Load() (clock.Jumps, error) { return f.jumps, nil }
func (f *jumpFile) Save(js clock.Jumps) error  { f.jumps = js; return nil }

func TestAJumpOfATerminalsClockAgesNothingEvenAfterARestart(t *testing.T) {
	d, file, now := newDevice(t), new(jumpFile), time.Now()
	before := state.MillisOf(now)
	for range 2 {
		terminal, err := field.New(t.Context(), field.Config{Credential: d.credential, Incarnation: 1<<32 | 9,
			Store: d.store, Now: func() time.Time { return now }, Jumps: file})
		if err != nil {
			t.Fatal(err)
		}
		now = time.Now().AddDate(1, 0, 0)
		age, _ := state.Look(terminal.Record(), func(v *state.View) (state.Millis, error) {
			return v.Age(before, state.MillisOf(now)), nil
		})
		if age < 0 || age > 60_000 {
			t.Errorf("%d ms have passed", age)
		}
	}
}
