package partnerlink_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// radio is a member of a group, who notes all that happens there.
type radio struct {
	talk.Seat
	site *site
	mu   sync.Mutex
	log  strings.Builder
}

func (s *site) newRadio(name string) *radio {
	r := &radio{site: s}
	var err error
	opt := talk.JoinOptions{Name: name, MayTalk: true}
	if r.Seat, err = s.Talks.Join(s.t.Context(), fusion.GroupTalk(group), r, opt); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(r.Leave)
	return r
}

func (r *radio) note(text string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.log.WriteString(text)
	return r.log.String()
}

func (r *radio) Unit() fusion.Number                       { return 12001 }
func (r *radio) Format() codec.Params                      { return codec.Params{ID: codec.Opus} }
func (r *radio) Outlet() voice.Outlet                      { return r }
func (r *radio) SingleStream() bool                        { return false }
func (r *radio) Indicate(i talk.Indication)                { r.note("[" + string(i.Kind) + "]") }
func (r *radio) End(voice.Info, int)                       { r.note("[end]") }
func (r *radio) Deliver(p *voice.Packet, _ []voice.Target) { r.note(string(p.Payload)) }

func (r *radio) Begin(i voice.Info) (int, bool) {
	r.note("[" + i.Name + "]")
	return 0, true
}

func (r *radio) await(text string) {
	r.site.t.Helper()
	r.site.until(text, func() bool { return strings.Contains(r.note(""), text) })
}

// say takes the floor, and keeps it.
func (r *radio) say(speech string) {
	r.Request(talk.Request{Precedence: fusion.Routine})
	r.await("[granted]")
	const oneFrame = "\x78" // Opus begins with a table of contents
	r.Push(&voice.Packet{Codec: codec.Opus, Marker: true, Payload: []byte(oneFrame + speech), Arrived: time.Now()})
}

func TestAJointGroupCarriesSpeechAndTextsUntilItIsWithdrawn(t *testing.T) {
	t.Parallel()
	a, b := newSite(t), newSite(t)
	disclosure := join(a, b, "浙江", "安徽")
	here, there := a.newRadio("老王 13912345678"), b.newRadio("老李")
	here.say("speech")
	there.await("[浙江 · 老王 ***]")
	there.await("speech")
	here.Release()
	there.await("[end]")
	b.write("收到")
	a.await("/messages", "dora：收到")

	a.await("/messages", "已接通联合通话组")
	b.await("/messages", "已接通联合通话组")
	call[any](a, "DELETE /disclosures/"+disclosure.String(), nil)
	b.until("the end of the joint group", func() bool { return !strings.Contains(b.await("/partners", "link"), "joined") })
	a.await("/messages", "联合通话组已结束")
	b.await("/messages", "联合通话组已结束")
	b.await("/disclosures", `"ended_by":"system"`)
	a.until("the partner's leaving", func() bool {
		s, _ := a.Talks.State(fusion.GroupTalk(group))
		return len(s.Seats) == 1
	})
}

func TestNothingPassesFromOnePartnerToAnother(t *testing.T) {
	t.Parallel()
	a, b, c := newSite(t), newSite(t), newSite(t)
	join(a, b, "浙江", "安徽")
	join(b, c, "安徽", "江苏")
	first, second, third := a.newRadio("甲"), b.newRadio("乙"), c.newRadio("丙")
	first.say("from a")
	second.await("from a")
	first.Release()
	second.await("[end]")
	second.say("from b")
	third.await("from b")
	a.write("from a")
	b.await("/messages", "from a")
	b.write("from b")
	if got := c.await("/messages", "from b") + third.note(""); strings.Contains(got, "from a") {
		t.Error(got)
	}
}

func TestATalkerIsToldThatTheOtherSideDidNotHear(t *testing.T) {
	t.Parallel()
	a, b := newSite(t), newSite(t)
	join(a, b, "浙江", "安徽")
	// Speech that isn't passed on keeps the floor on one side only, as when both press at once.
	seat, err := b.Talks.Join(t.Context(), fusion.GroupTalk(group), &radio{},
		talk.JoinOptions{MayTalk: true, Net: "partner/x"})
	if err != nil {
		t.Fatal(err)
	}
	defer seat.Leave()
	seat.Request(talk.Request{Precedence: fusion.Routine})
	a.newRadio("甲").say("speech")
	a.await("/messages", "未能听全")
}

func TestAnInvitationServesOneSiteWithThePinnedKey(t *testing.T) {
	t.Parallel()
	a, b, thief := newSite(t), newSite(t), newSite(t)
	id, invitation := a.invite("安徽")
	b.accept("浙江", invitation)
	a.await("/partners", `"up":true`)
	thief.accept("浙江", invitation)
	thief.await("/partners", `"fault":"refused"`)
	a.await("/partners", "partner_identity")

	thief.accept("假冒", partnerlink.Invitation{Addresses: invitation.Addresses, Pin: make([]byte, 32), Secret: "s"})
	thief.await("/partners", `"fault":"wrong_key"`)
	bySecret := site{House: a.House, t: t, token: invitation.Secret}
	bySecret.await("/partner/picture", "not_disclosed")

	call[any](a, "DELETE /partners/"+id.String(), nil)
	b.await("/partners", `"fault":"removed"`)
}

func TestASiteThatMisbehavesIsRefusedAndShown(t *testing.T) {
	t.Parallel()
	for reason, x := range map[string]struct {
		kind, times int
		data        string
	}{
		"partner_too_much":  {websocket.TextMessage, 1000, "{}"},
		"partner_malformed": {websocket.TextMessage, 1, "<xml>"},
		"not_disclosed":     {websocket.BinaryMessage, 1, "\x01" + strings.Repeat("g", 16) + "\x00somebody"},
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			_, i := s.invite("安徽")
			dialer := websocket.Dialer{TLSClientConfig: partnerlink.Pinned(i.Pin)}
			conn, _, err := dialer.DialContext(t.Context(), "wss://"+i.Addresses[0]+partnerlink.Path,
				http.Header{"Authorization": {"Bearer " + i.Secret}, partnerlink.KeyHeader: {"key"}})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = conn.Close() }()
			for range x.times {
				_ = conn.WriteMessage(x.kind, []byte(x.data)) // the site may have closed the link
			}
			s.await("/partners", fmt.Sprintf(`"reason":%q`, reason))
		})
	}
}
