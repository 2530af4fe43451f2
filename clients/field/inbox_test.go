package field_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"log/slog"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const team, dispatcher = fusion.Number(10001), fusion.Number(10801)

// home is a terminal's site. Its bundles are carried by hand.
type home struct {
	*device
	record *field.Record
	relay  *relay.Relay
}

func newHome(t *testing.T) *home {
	ca := must(pki.NewAuthority("site 1", rand.Reader, time.Now()))
	key, box := must(ca.LetterKey()), must(ca.BoxKey())
	own := pki.Card{Site: 1, Name: "县", CA: ca.Root().Raw, Key: key.Public().(ed25519.PublicKey), Box: box.PublicKey().Bytes()}
	c, card, err := pki.NewCredential(unit, "山口", 1, own, key, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	h := &home{device: &device{t: t, store: &memoryStore{mem: kv.NewMemory()}, credential: c}}
	h.start()
	h.record = must(field.OpenRecord(&memoryStore{mem: memstate.Memory()}, time.Now, 0, rand.Reader))
	h.do(command.SiteSet, state.Site{Number: 1, Name: "县", Realm: "guantong", Incarnation: 1})
	h.do(command.UnitSet, state.Unit{Number: unit, Name: "山口", Kind: state.TerminalUnit})
	h.do(command.UnitSet, state.Unit{Number: dispatcher, Name: "值班员", Kind: state.PersonUnit})
	h.do(command.GroupSet, state.Group{Number: team, Name: "抢险", Kind: state.TalkGroup})
	h.do(command.MemberSet, state.Member{Group: team, Unit: unit})
	h.do(command.PeerSet, state.Peer{Site: card.Site, Name: card.Name, CA: card.CA, Key: card.Key, Box: card.Box})
	h.relay = relay.New(relay.Config{Self: 1, Key: op.Key(key), Box: box, Record: h.record, Now: time.Now,
		Log: slog.New(slog.DiscardHandler)})
	return h
}

func (h *home) do(t command.Type, payload any) fusion.ID {
	return must(h.record.Do(h.t.Context(), t, fusion.ID{}, "system", payload))
}

func (h *home) post(text string, level fusion.Precedence, sign bool) fusion.ID {
	m := state.Message{From: dispatcher, To: []fusion.Number{team}, Text: text, Precedence: level, Sign: sign}
	return h.do(command.MessagePost, m)
}

func (h *home) carry() {
	var bundles [][]byte
	err := h.relay.Export(h.t.Context(), unit.Terminal(), func(b []byte) error {
		bundles = append(bundles, slices.Clone(b))
		return nil
	})
	must(h.terminal.Import(h.t.Context(), must(bundles, err)))
}

func (h *home) wantOpen(texts ...string) []field.OpenEntry {
	h.t.Helper()
	open := must(h.terminal.Inbox())
	if !slices.EqualFunc(open, texts, func(e field.OpenEntry, text string) bool { return e.Text == text }) {
		h.t.Fatalf("the inbox has %+v, want %q", open, texts)
	}
	return open
}

func TestAnOrderAndItsCorrectionWaitBehindAnyChatter(t *testing.T) {
	h := newHome(t)
	order, correction := h.post("撤到河边", fusion.Flash, true), h.post("不要去河边", fusion.Flash, false)
	for range 510 {
		h.post("水位", fusion.Routine, false)
	}
	h.carry()
	h.start()
	if later := h.wantOpen("撤到河边", "不要去河边")[0].Later; len(later) != 1 || later[0].ID != correction {
		t.Errorf("the order is followed by %+v", later)
	}
	h.call("POST", "/v1/messages/"+order.String()+"/read", "")
	h.call("POST", "/v1/messages/"+correction.String()+"/read", "")
	h.wantOpen("撤到河边")
	h.call("POST", "/v1/messages/"+order.String()+"/sign", "")
	if code, m := h.call("GET", "/v1/inbox", ""); code != http.StatusOK || len(m["items"].([]any)) != 0 {
		t.Error(code, m)
	}
}

func TestAnOrderOutlastsItsGroupAndAClockThatRunsAhead(t *testing.T) {
	h := newHome(t)
	h.post("撤到山上", fusion.Flash, true)
	h.do(command.MemberDelete, state.Member{Group: team, Unit: unit})
	h.carry()
	h.terminal = must(field.New(t.Context(), field.Config{Credential: h.credential, Incarnation: 1<<32 | 9, Store: h.store,
		Now: func() time.Time { return time.Now().AddDate(1, 0, 0) }}))
	if groups := must(h.terminal.Groups()); len(groups) != 0 {
		t.Fatalf("the terminal is still in %+v", groups)
	}
	h.wantOpen("撤到山上")
}

func TestATypedSOSRaisesOneAlertEvenOnAFullDisk(t *testing.T) {
	h := newHome(t)
	h.carry()
	h.terminal = must(field.New(t.Context(), field.Config{Credential: h.credential, Incarnation: 1<<32 | 9, Store: h.store,
		Room: func() error { return fusion.E(fusion.Full, "disk_reserve", "no room") }}))
	d := field.Draft{To: []fusion.Number{team}, Text: "到达山口", Precedence: fusion.Routine}
	if _, err := h.terminal.Write(t.Context(), "field", d); fusion.FaultOf(err) != fusion.Full {
		t.Errorf("an ordinary text on a full disk: %v", err)
	}
	d.ID, d.Text = fusion.ID{1}, "SOS 我在桥头"
	for range 2 {
		must(h.terminal.Write(t.Context(), "field", d))
	}
	alerts := must(h.terminal.Status()).Alerts
	if len(alerts) != 1 || alerts[0].Text != d.Text || alerts[0].Group != team || alerts[0].Presses > 1 {
		t.Errorf("the alerts are %+v", alerts)
	}
}

func TestAReportOfOthersCriesRaisesNoAlert(t *testing.T) {
	d := newDevice(t)
	r := field.ReadReport("洪水 被困3 对岸有人喊救命")
	r.To = []fusion.Number{team}
	must(d.terminal.Report(t.Context(), "field", r))
	if alerts := must(d.terminal.Status()).Alerts; len(alerts) != 0 {
		t.Errorf("the alerts are %+v", alerts)
	}
}

// order gives an order to the team.
func (h *home) order(text string) fusion.ID {
	id, at := fusion.ID{}.Derive(text), time.Now()
	must(h.record.Do(h.t.Context(), command.RollCallSet, id, "system", state.RollCall{ID: id, Group: team, Lines: 1,
		Start: state.MillisOf(at), Order: text, Called: []state.RollEntry{{Unit: unit, State: state.RollWaiting}}}))
	must(h.record.Do(h.t.Context(), command.MessagePost, state.OrderMessageID(id), "system", state.Message{From: dispatcher,
		To: []fusion.Number{team}, Text: text, Precedence: fusion.Flash, Sign: true}))
	return id
}

func TestAnOrderStandsAfterItsSignatureUntilItIsCalledOff(t *testing.T) {
	h := newHome(t)
	order := h.order("撤到山上")
	h.carry()
	h.call("POST", "/v1/messages/"+state.OrderMessageID(order).String()+"/sign", "")
	h.start()
	if e := h.wantOpen("撤到山上")[0]; !e.Stands || e.Mine != state.Signed {
		t.Errorf("the signed order is %+v", e)
	}
	h.do(command.OrderCallOff, state.OrderCallOff{Order: order, From: dispatcher, Text: "已解除"})
	h.carry()
	h.wantOpen("已解除")
}

func TestAnOrderThatWasCalledOffBeforeItArrivedAsksForNoSignature(t *testing.T) {
	h := newHome(t)
	h.do(command.OrderCallOff, state.OrderCallOff{Order: h.order("撤到山上"), From: dispatcher, Text: "已解除"})
	h.carry()
	h.wantOpen("已解除")
}

func TestAnOrderStandsWhenItsMailIsNoLongerRecent(t *testing.T) {
	h := newHome(t)
	h.order("撤到山上")
	later := time.Now().AddDate(0, 0, 5)
	h.do(command.MessagePost, state.Message{From: dispatcher, To: []fusion.Number{unit}, Text: "水位",
		Precedence: fusion.Routine, At: state.MillisOf(later)})
	h.carry()
	h.terminal = must(field.New(t.Context(), field.Config{Credential: h.credential, Incarnation: 1<<32 | 9, Store: h.store,
		Now: func() time.Time { return later }}))
	h.wantOpen("撤到山上")
}
