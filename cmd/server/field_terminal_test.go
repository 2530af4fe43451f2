package server

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/courier"
	"github.com/guantong-net/guantong/transports/internet"
)

// memoryStore is a terminal's disk.
type memoryStore struct {
	mu  sync.Mutex
	mem *kv.Memory
}

func (m *memoryStore) View(f func(kv.Reader) error) error {
	m.mu.Lock()
	mem := m.mem.Clone()
	m.mu.Unlock()
	return f(mem)
}

func (m *memoryStore) Update(f func(kv.Tx) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return f(m.mem)
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// linkTerminal enrols a field terminal without a group, and links it to a node until cut is called.
func (r *realSite) linkTerminal(t *testing.T, n *siteNode) (_ *field.Terminal, cut func()) {
	unit := state.Unit{Number: 10811, Name: "山顶哨所", Kind: state.TerminalUnit}
	noError(t, n.Session.Load().Call(t.Context(), http.MethodPut, "/units/10811", unit, nil))
	file := filepath.Join(t.TempDir(), "credential")
	r.Command(n, "field", "enrol", "0811", file, n.Port)
	data, err := os.ReadFile(file)
	noError(t, err)
	var c pki.Credential
	noError(t, json.Unmarshal(data, &c))
	const firstIncarnation = 1 << 32
	cert, self, err := c.Certificate(firstIncarnation, time.Now())
	noError(t, err)
	terminal, err := field.New(t.Context(),
		field.Config{Credential: c, Incarnation: firstIncarnation, Store: &memoryStore{mem: kv.NewMemory()}})
	noError(t, err)
	peers := []transports.Peer{{Site: 1, CA: terminal.Home().CA, Addresses: terminal.Home().Addresses}}
	b := internet.New(internet.Config{Self: self, Certificate: pki.Always(cert), Admit: terminal.Admit,
		Dials: func() bool { return true }, Peers: func() []transports.Peer { return peers }})
	outlet, err := internet.NewOutlet()
	noError(t, err)
	b.Open(outlet)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = terminal.Run(ctx, []transports.Bearer{b}, nil) })
	cut = sync.OnceFunc(func() { cancel(); running.Wait(); _ = outlet.Close() })
	t.Cleanup(cut)
	return terminal, cut
}

func TestATerminalThatIsCutOutLosesItsLogIn(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	n := r.StartFirstNode()
	r.linkTerminal(t, n)
	user := wire.UserPut{User: state.User{Name: "team", Unit: 10811, Roles: []fusion.Role{"unit"}},
		Password: "shan-ding-shao-suo-26"}
	callAPI[wire.UserPut](t, n, http.MethodPut, "/users/team", user)
	session, _, err := n.API().Login(t.Context(), "team", user.Password)
	noError(t, err)
	noError(t, session.Call(t.Context(), http.MethodGet, "/me", nil, nil))
	r.Command(n, "field", "cut", "0811")
	r.Until(10*time.Second, "its session to end", func() bool {
		return session.Call(t.Context(), http.MethodGet, "/me", nil, nil) != nil
	})
	if _, _, err := n.API().Login(t.Context(), "team", user.Password); err == nil {
		t.Error("the finder can log in")
	}
}

func TestATerminalThatIsCutOutCallsForHelpUnverified(t *testing.T) {
	t.Parallel()
	o := &gatewayScene{realSite: newRealSite(t)}
	o.node = o.StartFirstNode()
	o.admin = o.node.Session.Load()
	terminal, _ := o.linkTerminal(t, o.node)
	o.Command(o.node, "field", "cut", "0811")
	o.Until(time.Minute, "the terminal to be refused", func() bool {
		status, _ := terminal.Status() // not refused after an error
		return status.Refused
	})
	_, err := terminal.Raise(t.Context(), "field", fusion.ID{}, state.Alert{Text: "三人被困"})
	noError(t, err)
	calls, err := terminal.Calls()
	noError(t, err)
	for range 2 {
		noError(t, member.CallForHelp(t.Context(), nil, o.node.Port, terminal.Home(), calls, time.Now()))
		o.awaitAlarm("【野外终端 山顶哨所 未鉴权】紧急求救 三人被困")
	}
	open := callAPI[struct{ Items []state.Alert }](t, o.node, http.MethodGet, "/alerts?open=1", nil).Items
	if len(open) != 1 || open[0].Unit != terminal.Unit() || open[0].Presses > 1 {
		t.Errorf("the open alerts are %+v", open)
	}
}

func TestARevokedTerminalsStickSoundsItsCallsOnceAndGetsNothingBack(t *testing.T) {
	t.Parallel()
	o := &gatewayScene{realSite: newRealSite(t)}
	o.node = o.StartFirstNode()
	o.admin = o.node.Session.Load()
	terminal, _ := o.linkTerminal(t, o.node)
	o.Command(o.node, "field", "cut", "0811")
	o.Until(time.Minute, "the terminal to be refused", func() bool {
		status, _ := terminal.Status() // not refused after an error
		return status.Refused
	})
	_, err := terminal.Raise(t.Context(), "field", fusion.ID{}, state.Alert{Text: "三人被困"})
	noError(t, err)
	_, key, err := ed25519.GenerateKey(nil) // the file is refused before its signature matters
	noError(t, err)
	var stick bytes.Buffer
	w, err := courier.NewWriter(&stick, terminal.Unit().Terminal(), key, fusion.ID{1}, time.Now().UnixMilli())
	noError(t, err)
	file := filepath.Join(t.TempDir(), "out.gtc")
	noError(t, errors.Join(w.For(1, terminal.Home().Box), terminal.Export(t.Context(), w.Add), w.Close()))
	noError(t, os.WriteFile(file, stick.Bytes(), 0o600))
	control := controlapi.At(o.node.Data())
	if _, err := control.Request(t.Context(), "courier", "import", file); !strings.Contains(fmt.Sprint(err), "1 CALLS") {
		t.Errorf("the import says: %v", err)
	}
	o.awaitAlarm("【野外终端 山顶哨所 未鉴权】紧急求救 三人被困")
	if _, err := control.Request(t.Context(), "courier", "import", file); err == nil {
		t.Error("the file is taken")
	}
	open := callAPI[struct{ Items []state.Alert }](t, o.node, http.MethodGet, "/alerts?open=1", nil).Items
	if len(open) != 1 || open[0].Unit != terminal.Unit() || open[0].Presses > 1 {
		t.Errorf("the open alerts are %+v", open)
	}
	if _, err := control.Request(t.Context(), "courier", "export", file, "10811"); err == nil {
		t.Error("a stick is written for the terminal")
	}
}

func TestATerminalWithoutAGroupReachesTheDeskGetsAWarningAndIsMissedWhenItsLinkDies(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	n := r.StartFirstNode()
	desk, admin := deskPage{t, r.browse(t, n)}, n.Session.Load()
	terminal, cut := r.linkTerminal(t, n)
	draft := field.Draft{To: []fusion.Number{state.DutyRoom(terminal.Unit())}, Text: "水进屋了", Precedence: fusion.Routine}
	_, err := terminal.Write(t.Context(), "field", draft)
	noError(t, err)
	desk.click("nav-messages", "thread-10811")
	desk.shows("body", "水进屋了")
	r.Until(time.Minute, "a receipt that is not the duty room's signature", func() bool {
		list, _ := terminal.Messages(state.MessageFilter{Limit: 1}) // empty after an error
		return len(list) == 1 && len(list[0].Receipts) > 0 &&
			!slices.ContainsFunc(list[0].Receipts, func(x state.Receipt) bool { return x.Recipient == draft.To[0] })
	})

	noError(t, admin.Call(t.Context(), http.MethodPut, "/contacts/10811", state.Contact{Unit: 10811, Duty: "护林员"}, nil))
	red := map[string]string{"hazard": "11B01", "colour": "red"}
	noError(t, admin.Call(t.Context(), http.MethodPost, "/warnings", red, nil))
	r.Until(time.Minute, "the warning at the terminal", func() bool {
		list, _ := terminal.Messages(state.MessageFilter{Limit: 1}) // empty after an error
		return len(list) == 1 && list[0].FromName == "预警发布" && list[0].Sign
	})

	alert, err := terminal.Raise(t.Context(), "field", fusion.ID{}, state.Alert{Text: "被困"})
	noError(t, err)
	line := testID("alert-" + alert.ID.String())
	desk.shows(line, "被困")
	desk.click("nav-dispatch", "actions")
	choose(t, desk.Chromium, line)
	desk.waitFor(`!document.querySelector('[data-testid$="-unlinked"]')`)
	cut()
	desk.shows(line, "终端网络不通")
}
