package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/files"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fault/disk"
	"github.com/guantong-net/guantong/testbed/peer"
)

const cityGroup fusion.Number = 70001

// smallSite is a site of one node on a real file system of 128 MiB. Its reserve is 16 MiB.
type smallSite struct {
	*realSite
	node  *siteNode
	disk  string
	phone *peer.API
	ofIt  wire.PhoneReply
	code  wire.PhoneInvitation
}

func newSmallSite(t *testing.T) *smallSite {
	t.Helper()
	s := &smallSite{realSite: newRealSite(t), disk: disk.Small(t, "128m")}
	s.node = s.prepare("node-1", "")
	if err := os.Symlink(s.disk, s.node.Data()); err != nil {
		t.Fatal(err)
	}
	s.nodes = append(s.nodes, s.node)
	s.start(s.node)
	admin, err := s.node.FirstLogin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.node.session.Store(admin)
	s.until(time.Minute, "the ballast", func() bool {
		st := s.status(s.node).Record
		return st.Ballast == 8<<20 && st.Version == state.ClusterVersion
	})
	s.must("POST", "/phones/invitations", wire.PhoneInvitationRequest{Groups: []fusion.Number{everybody}}, &s.code)
	if err := s.node.API().Call(t.Context(), "POST", "/phones", wire.PhoneRequest{Code: s.code.Code, Name: "王芳"}, &s.ofIt); err != nil {
		t.Fatal(err)
	}
	s.loginPhone()
	return s
}

func (s *smallSite) loginPhone() {
	s.t.Helper()
	var in wire.LoginReply
	login := wire.PhoneLogin{ID: s.ofIt.ID, Secret: s.ofIt.Secret}
	if err := s.node.API().Call(s.t.Context(), "POST", "/phones/session", login, &in); err != nil {
		s.t.Fatal(err)
	}
	s.phone = s.node.API().With(in.Token)
}

// comeBack logs in at a server that has started with a new certificate.
func (s *smallSite) comeBack() {
	s.t.Helper()
	s.until(time.Minute, "the server to answer", func() bool {
		var err error
		s.node.Trust, err = peer.Certificate(s.t.Context(), s.node.HTTP)
		return err == nil
	})
	s.login(s.node)
	s.loginPhone()
}

func (s *smallSite) call(method, path string, body, out any) error {
	return s.node.session.Load().Call(s.t.Context(), method, path, body, out)
}

func (s *smallSite) must(method, path string, body, out any) {
	s.t.Helper()
	if err := s.call(method, path, body, out); err != nil {
		s.t.Fatalf("%s %s: %v", method, path, err)
	}
}

// fill leaves so many octets free, and waits until the server has noticed.
func (s *smallSite) fill(leave uint64) (filler string) {
	s.t.Helper()
	filler = disk.Fill(s.t, s.disk, leave)
	s.until(time.Minute, "the disk to be seen", func() bool { return s.status(s.node).Record.DiskFree <= leave })
	return filler
}

func (s *smallSite) has(path string) bool { return s.call("GET", path, nil, nil) == nil }

func diskRefused(err error) bool {
	var r *peer.Refusal
	return errors.As(err, &r) && r.Status == http.StatusInsufficientStorage
}

func messageToAll(p fusion.Precedence) wire.MessageRequest {
	return wire.MessageRequest{To: []fusion.Number{everybody}, Text: "水库泄洪", Precedence: p}
}

// This test doesn't run in parallel: see disk.Small.
func TestReserveIsForAlertsWarningsFlashMessagesAndRevocations(t *testing.T) {
	s := newSmallSite(t)
	city := foundSite(s.realSite, "7", "")
	above := city.nodes[0]
	city.until(time.Minute, "its version", func() bool { return city.status(above).Record.Version == state.ClusterVersion })
	city.command(above, "site", "place", "510100")
	s.command(s.node, "site", "place", "510181", "under", "7")
	s.command(s.node, "site", "enrol", city.command(above, "site", "invite", "1"))
	city.until(time.Minute, "the link", func() bool {
		return slices.ContainsFunc(city.sites(above), func(x wire.SiteState) bool { return x.State == "reachable" && x.Code != "" })
	})

	city.command(above, "site", "share", cityGroup.String(), "1")

	s.fill(30 << 20)
	photo := files.Promise{Name: "照片.jpg", Size: 1000, Hash: fmt.Sprintf("sha256:%x", sha256.Sum256(nil))}
	if err := s.phone.Call(t.Context(), "POST", "/uploads", photo, nil); !diskRefused(err) {
		t.Errorf("an upload 14 MiB above the reserve: %v", err)
	}
	s.must("POST", "/messages", messageToAll(fusion.Routine), nil)

	s.fill(12 << 20)
	if err := s.phone.Call(t.Context(), "POST", "/messages", messageToAll(fusion.Immediate), nil); !diskRefused(err) {
		t.Errorf("a phone's message in the reserve: %v", err)
	}
	s.must("POST", "/messages", messageToAll(fusion.Flash), nil)
	if err := s.phone.Call(t.Context(), "POST", "/alerts", wire.AlertRequest{}, nil); err != nil {
		t.Errorf("an alert: %v", err)
	}
	s.warnsAndIsAnswered()
	s.hearsFrom(above)
	s.revokesEverything()
}

func (s *smallSite) warnsAndIsAnswered() {
	s.t.Helper()
	phone := state.Audience{Units: []fusion.Number{s.ofIt.Unit}}
	var red, calls wire.NoticeInfo
	s.must("POST", "/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: phone}, &red)
	s.must("POST", "/call-lists", notify.CallListDraft{Title: "叫应", Text: "立即到岗", Audience: phone}, &calls)
	for _, path := range []string{"/notices/" + red.ID.String(), "/notices/" + calls.ID.String()} {
		s.until(time.Minute, "the phone to confirm", func() bool {
			return s.phone.Call(s.t.Context(), "POST", path+"/receipts", wire.NoticeReceipt{State: state.FoundConfirmed}, nil) == nil
		})
		var now wire.NoticeInfo
		if s.must("GET", path, nil, &now); now.Tally.Confirmed != 1 {
			s.t.Errorf("%s: %+v", path, now.Tally)
		}
	}
	s.must("POST", "/warnings/"+red.ID.String()+"/cancel", struct{}{}, nil)
}

// hearsFrom checks that a warning and a flash message of the site above pass a routine message that is refused.
func (s *smallSite) hearsFrom(above *siteNode) {
	s.t.Helper()
	var routine, flash state.Message
	var red wire.NoticeInfo
	api, ctx, to := above.session.Load(), s.t.Context(), []fusion.Number{cityGroup}
	err := errors.Join(
		api.Call(ctx, "POST", "/messages", wire.MessageRequest{To: to, Text: "例行", Precedence: fusion.Routine}, &routine),
		api.Call(ctx, "POST", "/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}, &red),
		api.Call(ctx, "POST", "/messages", wire.MessageRequest{To: to, Text: "立即撤离", Precedence: fusion.Flash}, &flash))
	if err != nil {
		s.t.Fatal(err)
	}
	s.until(time.Minute, "the warning and the flash message", func() bool {
		return s.has("/notices/"+red.ID.String()) && s.has("/messages/"+flash.ID.String()+"/receipts")
	})
	if s.has("/messages/" + routine.ID.String() + "/receipts") {
		s.t.Error("a routine message of another site has used the reserve")
	}
}

func (s *smallSite) revokesEverything() {
	s.t.Helper()
	users, err := peer.List[state.User](s.t.Context(), s.node.session.Load(), "/users")
	if err != nil {
		s.t.Fatal(err)
	}
	user := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == s.ofIt.User })]
	units, err := peer.List[state.Unit](s.t.Context(), s.node.session.Load(), "/units")
	if err != nil {
		s.t.Fatal(err)
	}
	unit := units[slices.IndexFunc(units, func(u state.Unit) bool { return u.Number == s.ofIt.Unit })]
	userPath, unitPath := "/users/"+s.ofIt.User, "/units/"+s.ofIt.Unit.String()
	if err := s.call("PUT", unitPath, unit, nil); !diskRefused(err) {
		s.t.Errorf("a change that revokes nothing: %v", err)
	}
	user.Disabled, unit.Revoked = true, true
	s.must("PUT", userPath, wire.UserPut{User: user}, nil)
	s.must("PUT", unitPath, unit, nil)
	s.must("DELETE", "/phones/"+s.ofIt.ID.String(), nil, nil)
	s.must("DELETE", "/phones/invitations/"+s.code.ID.String(), nil, nil)
	s.must("DELETE", "/extensions/10801", nil, nil)
	s.command(s.node, "site", "cut", "7")
}

// This test doesn't run in parallel: see disk.Small.
func TestServerOnAFullDiskStartsCarriesSpeechAndShowsAlerts(t *testing.T) {
	s := newSmallSite(t)
	fillers := []string{s.fill(0)}
	var first state.Alert
	if err := s.phone.Call(t.Context(), "POST", "/alerts", wire.AlertRequest{}, &first); err != nil {
		t.Fatalf("the ballast has made no room for an alert: %v", err)
	}
	s.must("POST", "/alerts/"+first.ID.String()+"/clear", struct{}{}, nil)

	s.node.Kill()
	// Another program takes the ballast's room too, and the certificate has to be issued again.
	if err := os.Remove(filepath.Join(s.disk, "keys", "server.key")); err != nil {
		t.Fatal(err)
	}
	fillers = append(fillers, disk.Fill(t, s.disk, 0))
	if err := s.node.Launch(context.WithoutCancel(t.Context())); err != nil { // it serves, but isn't "ready"
		t.Fatal(err)
	}
	t.Cleanup(s.node.Process.Kill)
	s.comeBack()
	if got := s.status(s.node).Node.Degraded; !slices.Contains(got, "disk_full") || slices.Contains(got, "no_quorum") ||
		slices.Contains(got, "node_down") {
		t.Errorf("the status says %v", got)
	}
	if past, err := peer.List[state.Alert](t.Context(), s.node.session.Load(), "/alerts"); len(past) != 1 {
		t.Errorf("the alerts before the kill: %v, %v", past, err)
	}

	talker, listener := s.welcome(s.node), s.welcome(s.node)
	if _, err := talker.roamer.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(everybody)}}); err != nil {
		t.Fatal(err)
	}
	if _, err := talker.await(t.Context(), talk.Granted); err != nil {
		t.Fatal(err)
	}
	if !talker.sayUntil(7, func() bool { return listener.has(7) }) {
		t.Error("speech isn't heard")
	}

	b := s.browse(t, s.node)
	if b == nil {
		t.Fatal("no browser")
	}
	awaitText(t, b, `[data-notice="degraded_disk_full"]`, "磁盘已满")
	help, request := wire.AlertRequest{Text: "房屋倒塌"}, newID()
	if err := s.phone.CallAs(t.Context(), request, "POST", "/alerts", help, nil); !diskRefused(err) {
		t.Errorf("an alert that isn't recorded was answered with %v", err)
	}
	awaitText(t, b, `[data-testid^="alert"]`, help.Text)
	order := s.ordersWithoutARecord(b)

	for _, f := range fillers {
		if err := os.Remove(f); err != nil {
			t.Fatal(err)
		}
	}
	s.until(time.Minute, "the server to record again", func() bool { return s.status(s.node).Record.Ballast > 0 })
	s.comeBack()
	if err := s.phone.CallAs(t.Context(), request, "POST", "/alerts", help, nil); err != nil {
		t.Errorf("the repeated alert: %v", err)
	}
	s.until(time.Minute, "the order, its confirmation and its message", func() bool {
		list := callAPI[struct{ Items []state.RollCall }](t, s.node, "GET", "/roll-calls", nil).Items
		return len(list) == 1 && list[0].ID == order.ID && list[0].Start == order.Start && list[0].Answered() == 1 &&
			!list[0].Unwritten && s.has("/messages/"+list[0].Message.String()+"/receipts")
	})
}

// ordersWithoutARecord gives an order on a full disk, and checks that nothing is acknowledged as stored.
func (s *smallSite) ordersWithoutARecord(b *peer.Chromium) (order wire.GivenOrder) {
	s.t.Helper()
	for what, err := range map[string]error{
		"a flash message": s.call("POST", "/messages", messageToAll(fusion.Flash), nil),
		"a warning":       s.call("POST", "/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}, nil),
		"a revocation":    s.call("DELETE", "/phones/"+s.ofIt.ID.String(), nil, nil),
	} {
		if !diskRefused(err) {
			s.t.Errorf("%s was answered with %v", what, err)
		}
	}
	s.must("POST", "/orders", map[string]any{"group": everybody, "text": "全体撤离"}, &order)
	if !order.Unrecorded {
		s.t.Errorf("the order counts as recorded: %+v", order)
	}
	s.must("POST", "/orders/"+order.ID.String()+"/reached", map[string]any{"unit": s.ofIt.Unit}, nil)
	clickOn(s.t, b, "nav-dispatch")
	card := fmt.Sprintf(`[data-testid="order-%s"]`, order.ID)
	awaitText(s.t, b, card+` [data-testid="order-unrecorded"]`, "尚未记录")
	awaitText(s.t, b, card, "已确认 1 人")
	return order
}
