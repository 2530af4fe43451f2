package server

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
	node       *siteNode
	disk       string
	phone      *peer.API
	enrolment  wire.PhoneReply // the phone's account
	invitation wire.PhoneInvitation
}

func newSmallSite(t *testing.T) *smallSite { return newSmallSiteWith(t, "") }

func newSmallSiteWith(t *testing.T, extraConfig string) *smallSite {
	t.Helper()
	s := &smallSite{realSite: newRealSite(t), disk: disk.Small(t, "128m")}
	s.node = s.Prepare("node-1", extraConfig)
	if err := os.Symlink(s.disk, s.node.Data()); err != nil {
		t.Fatal(err)
	}
	s.Nodes = append(s.Nodes, s.node)
	s.Start(s.node)
	admin, err := s.node.FirstLogin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.node.Session.Store(admin)
	s.Until(time.Minute, "the ballast", func() bool {
		st := s.Status(s.node).Record
		return st.Ballast == 8<<20 && st.Version == state.ClusterVersion
	})
	s.mustCall("POST", "/phones/invitations", wire.PhoneInvitationRequest{Groups: []fusion.Number{firstGroup}}, &s.invitation)
	if err := s.node.API().Call(t.Context(), "POST", "/phones", wire.PhoneRequest{Code: s.invitation.Code, Name: "王芳"}, &s.enrolment); err != nil {
		t.Fatal(err)
	}
	s.loginPhone()
	return s
}

func (s *smallSite) loginPhone() {
	s.T.Helper()
	var in wire.LoginReply
	login := wire.PhoneLogin{ID: s.enrolment.ID, Secret: s.enrolment.Secret}
	if err := s.node.API().Call(s.T.Context(), "POST", "/phones/session", login, &in); err != nil {
		s.T.Fatal(err)
	}
	s.phone = s.node.API().With(in.Token)
}

// reconnect logs in at a server that has started with a new certificate.
func (s *smallSite) reconnect() {
	s.T.Helper()
	s.Until(time.Minute, "the server to answer", func() bool {
		var err error
		s.node.Trust, err = peer.Certificate(s.T.Context(), s.node.HTTP)
		return err == nil
	})
	s.Login(s.node)
	s.loginPhone()
}

func (s *smallSite) call(method, path string, body, out any) error {
	return s.node.Session.Load().Call(s.T.Context(), method, path, body, out)
}

func (s *smallSite) mustCall(method, path string, body, out any) {
	s.T.Helper()
	if err := s.call(method, path, body, out); err != nil {
		s.T.Fatalf("%s %s: %v", method, path, err)
	}
}

// fill fills the disk except for freeOctets, and waits until the server has noticed.
func (s *smallSite) fill(freeOctets uint64) (filler string) {
	s.T.Helper()
	filler = disk.Fill(s.T, s.disk, freeOctets)
	s.Until(time.Minute, "the disk to be seen", func() bool {
		st := s.Status(s.node).Record
		return st.DiskFree <= freeOctets || st.Ballast == 0 // it may have made room before we look
	})
	return filler
}

func (s *smallSite) has(path string) bool { return s.call("GET", path, nil, nil) == nil }

func isDiskFull(err error) bool {
	var r *peer.Refusal
	return errors.As(err, &r) && r.Status == http.StatusInsufficientStorage
}

func messageToAll(p fusion.Precedence) wire.MessageRequest {
	return wire.MessageRequest{To: []fusion.Number{firstGroup}, Text: "水库泄洪", Precedence: p}
}

// This test doesn't run in parallel: see disk.Small.
func TestReserveIsForAlertsWarningsFlashMessagesAndRevocations(t *testing.T) {
	s := newSmallSite(t)
	city := newOtherSite(s.realSite, "7", "")
	cityNode := city.Nodes[0]
	city.Until(time.Minute, "its version", func() bool { return city.Status(cityNode).Record.Version == state.ClusterVersion })
	city.Command(cityNode, "site", "place", "510100")
	s.Command(s.node, "site", "place", "510181", "under", "7")
	s.Command(s.node, "site", "enrol", city.Command(cityNode, "site", "invite", "1"))
	city.Until(time.Minute, "the link", func() bool {
		return slices.ContainsFunc(city.sites(cityNode), func(x wire.SiteState) bool { return x.State == "reachable" && x.Code != "" })
	})

	city.Command(cityNode, "site", "share", cityGroup.String(), "1")

	// Close above the reserve, uploads are refused but messages aren't.
	s.fill(30 << 20)
	photo := files.Promise{Name: "照片.jpg", Size: 1000, Hash: fmt.Sprintf("sha256:%x", sha256.Sum256(nil))}
	if err := s.phone.Call(t.Context(), "POST", "/uploads", photo, nil); !isDiskFull(err) {
		t.Errorf("an upload 14 MiB above the reserve: got %v, want status 507", err)
	}
	s.mustCall("POST", "/messages", messageToAll(fusion.Routine), nil)

	// Within the reserve, only urgent writes are accepted.
	s.fill(12 << 20)
	if err := s.phone.Call(t.Context(), "POST", "/messages", messageToAll(fusion.Immediate), nil); !isDiskFull(err) {
		t.Errorf("a phone's message within the reserve: got %v, want status 507", err)
	}
	s.mustCall("POST", "/messages", messageToAll(fusion.Flash), nil)
	if err := s.phone.Call(t.Context(), "POST", "/alerts", wire.AlertRequest{}, nil); err != nil {
		t.Errorf("an alert: %v", err)
	}
	s.checkWarningsWork()
	s.checkUrgentArrivesFrom(cityNode)
	s.checkRevocationsWork()
}

func (s *smallSite) checkWarningsWork() {
	s.T.Helper()
	phone := state.Audience{Units: []fusion.Number{s.enrolment.Unit}}
	var red, calls wire.NoticeInfo
	s.mustCall("POST", "/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: phone}, &red)
	s.mustCall("POST", "/call-lists", notify.CallListDraft{Title: "叫应", Text: "立即到岗", Audience: phone}, &calls)
	for _, path := range []string{"/notices/" + red.ID.String(), "/notices/" + calls.ID.String()} {
		s.Until(time.Minute, "the phone to confirm", func() bool {
			return s.phone.Call(s.T.Context(), "POST", path+"/receipts", wire.NoticeReceipt{State: state.FoundConfirmed}, nil) == nil
		})
		var notice wire.NoticeInfo
		if s.mustCall("GET", path, nil, &notice); notice.Tally.Confirmed != 1 {
			s.T.Errorf("%s: %+v", path, notice.Tally)
		}
	}
	s.mustCall("POST", "/warnings/"+red.ID.String()+"/cancel", struct{}{}, nil)
}

// checkUrgentArrivesFrom checks that the city's warning and flash message overtake its refused routine message.
func (s *smallSite) checkUrgentArrivesFrom(cityNode *siteNode) {
	s.T.Helper()
	var routine, flash state.Message
	var red wire.NoticeInfo
	api, ctx, to := cityNode.Session.Load(), s.T.Context(), []fusion.Number{cityGroup}
	err := errors.Join(
		api.Call(ctx, "POST", "/messages", wire.MessageRequest{To: to, Text: "例行", Precedence: fusion.Routine}, &routine),
		api.Call(ctx, "POST", "/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}, &red),
		api.Call(ctx, "POST", "/messages", wire.MessageRequest{To: to, Text: "立即撤离", Precedence: fusion.Flash}, &flash))
	if err != nil {
		s.T.Fatal(err)
	}
	s.Until(time.Minute, "the warning and the flash message", func() bool {
		return s.has("/notices/"+red.ID.String()) && s.has("/messages/"+flash.ID.String()+"/receipts")
	})
	if s.has("/messages/" + routine.ID.String() + "/receipts") {
		s.T.Error("a routine message of another site has used the reserve")
	}
}

func (s *smallSite) checkRevocationsWork() {
	s.T.Helper()
	users, err := peer.List[state.User](s.T.Context(), s.node.Session.Load(), "/users")
	if err != nil {
		s.T.Fatal(err)
	}
	user := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == s.enrolment.User })]
	units, err := peer.List[state.Unit](s.T.Context(), s.node.Session.Load(), "/units")
	if err != nil {
		s.T.Fatal(err)
	}
	unit := units[slices.IndexFunc(units, func(u state.Unit) bool { return u.Number == s.enrolment.Unit })]
	userPath, unitPath := "/users/"+s.enrolment.User, "/units/"+s.enrolment.Unit.String()
	if err := s.call("PUT", unitPath, unit, nil); !isDiskFull(err) {
		s.T.Errorf("a change that revokes nothing: got %v, want status 507", err)
	}
	user.Disabled, unit.Revoked = true, true
	s.mustCall("PUT", userPath, wire.UserPut{User: user}, nil)
	s.mustCall("PUT", unitPath, unit, nil)
	s.mustCall("DELETE", "/phones/"+s.enrolment.ID.String(), nil, nil)
	s.mustCall("DELETE", "/phones/invitations/"+s.invitation.ID.String(), nil, nil)
	s.mustCall("DELETE", "/extensions/10801", nil, nil)
	s.Command(s.node, "site", "cut", "7")
}

// This test doesn't run in parallel: see disk.Small.
func TestServerOnAFullDiskStartsCarriesSpeechAndShowsAlerts(t *testing.T) {
	s := newSmallSite(t)
	fillers := []string{s.fill(0)}
	// The server deletes its ballast, a file that only reserves space, to record the first alert.
	var first state.Alert
	if err := s.phone.Call(t.Context(), "POST", "/alerts", wire.AlertRequest{}, &first); err != nil {
		t.Fatalf("the ballast has made no room for an alert: %v", err)
	}
	s.mustCall("POST", "/alerts/"+first.ID.String()+"/clear", struct{}{}, nil)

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
	s.reconnect()
	if got := s.Status(s.node).Node.Degraded; !slices.Contains(got, "disk_full") || slices.Contains(got, "no_quorum") ||
		slices.Contains(got, "node_down") {
		t.Errorf("the status says %v", got)
	}
	if past, err := peer.List[state.Alert](t.Context(), s.node.Session.Load(), "/alerts"); len(past) != 1 {
		t.Errorf("the alerts before the kill: %v, %v", past, err)
	}

	talker, listener := s.openRoamingConsole(s.node), s.openRoamingConsole(s.node)
	if _, err := talker.roamer.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(firstGroup)}}); err != nil {
		t.Fatal(err)
	}
	if _, err := talker.await(t.Context(), talk.Granted); err != nil {
		t.Fatal(err)
	}
	if !talker.sayUntil(7, func() bool { return listener.hasHeard(7) }) {
		t.Error("speech isn't heard")
	}

	b := s.browse(t, s.node)
	if b == nil {
		t.Fatal("no browser")
	}
	awaitText(t, b, `[data-notice="degraded_disk_full"]`, "磁盘已满")
	help, request := wire.AlertRequest{Text: "房屋倒塌"}, newID()
	if err := s.phone.CallAs(t.Context(), request, "POST", "/alerts", help, nil); !isDiskFull(err) {
		t.Errorf("an alert that isn't recorded was answered with %v", err)
	}
	awaitText(t, b, `[data-testid^="alert"]`, help.Text)
	plea := wire.MessageRequest{Text: "救命，水进屋了", Precedence: fusion.Routine}
	if err := s.phone.Call(t.Context(), "POST", "/messages", plea, nil); !isDiskFull(err) {
		t.Errorf("a message that isn't recorded was answered with %v", err)
	}
	awaitText(t, b, "body", plea.Text)
	order := s.giveUnrecordedOrder(b)

	// Once there is space again, the alert and the order are recorded.
	for _, f := range fillers {
		if err := os.Remove(f); err != nil {
			t.Fatal(err)
		}
	}
	s.Until(time.Minute, "the server to record again", func() bool { return s.Status(s.node).Record.Ballast > 0 })
	s.reconnect()
	if err := s.phone.CallAs(t.Context(), request, "POST", "/alerts", help, nil); err != nil {
		t.Errorf("the repeated alert: %v", err)
	}
	s.Until(time.Minute, "the order, its confirmation and its message", func() bool {
		list := callAPI[struct{ Items []state.RollCall }](t, s.node, "GET", "/roll-calls", nil).Items
		return len(list) == 1 && list[0].ID == order.ID && list[0].Start == order.Start && list[0].Answered() == 1 &&
			!list[0].Unwritten && s.has("/messages/"+list[0].Message.String()+"/receipts")
	})
}

// giveUnrecordedOrder gives an order on a full disk, and checks that nothing is acknowledged as stored.
func (s *smallSite) giveUnrecordedOrder(b *peer.Chromium) (order wire.GivenOrder) {
	s.T.Helper()
	for what, err := range map[string]error{
		"a flash message": s.call("POST", "/messages", messageToAll(fusion.Flash), nil),
		"a warning":       s.call("POST", "/warnings", notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}, nil),
		"a revocation":    s.call("DELETE", "/phones/"+s.enrolment.ID.String(), nil, nil),
	} {
		if !isDiskFull(err) {
			s.T.Errorf("%s was answered with %v", what, err)
		}
	}
	s.mustCall("POST", "/orders", map[string]any{"group": firstGroup, "text": "全体撤离"}, &order)
	if !order.Unrecorded {
		s.T.Errorf("the order counts as recorded: %+v", order)
	}
	s.mustCall("POST", "/orders/"+order.ID.String()+"/reached", map[string]any{"unit": s.enrolment.Unit}, nil)
	clickOn(s.T, b, "nav-dispatch")
	card := fmt.Sprintf(`[data-testid="order-%s"]`, order.ID)
	choose(s.T, b, card)
	awaitText(s.T, b, card, "尚未记录")
	awaitText(s.T, b, card, "已确认 1 人")
	return order
}
