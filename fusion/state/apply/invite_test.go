package apply_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

func TestAnInvitationEnrolsTheOneSiteThatItIsForOnceAndInTime(t *testing.T) {
	s := federated(t, 1)
	hash := bytes.Repeat([]byte{7}, 32)
	expires := func(seconds int64) state.Millis { return state.Millis(s.now + seconds*1000) }
	s.refused("bad_peer", command.SiteInvite, state.SiteInvitation{Hash: hash, Site: 1, Expires: expires(60)})
	s.refused("bad_token", command.SiteInvite, state.SiteInvitation{Hash: hash[1:], Site: 3, Expires: expires(60)})
	s.refused("bad_end", command.SiteInvite, state.SiteInvitation{Hash: hash, Site: 3, Expires: expires(-60)})
	s.do(command.SiteInvite, state.SiteInvitation{Hash: hash, Site: 3, Expires: expires(60)})
	s.refused("token_known", command.SiteInvite, state.SiteInvitation{Hash: hash, Site: 4, Expires: expires(60)})
	s.refused("token_other_site", command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: peer(4)})
	s.refused("token_unknown", command.SiteEnrol, state.SiteEnrolling{Hash: bytes.Repeat([]byte{8}, 32), Peer: peer(3)})
	wrong := peer(3)
	wrong.CA = nil
	s.refused("bad_peer", command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: wrong})
	// The refusals above haven't used the token.
	s.do(command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: peer(3)})
	s.refused("token_used", command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: peer(3)})
	if p := must[state.Peer](t)(s.view().Peer(3)); p.Cut != 0 || p.Since == 0 {
		t.Fatalf("%+v", p)
	}
	// An expired token is refused, and all attempts are audited.
	late := bytes.Repeat([]byte{9}, 32)
	s.do(command.SiteInvite, state.SiteInvitation{Hash: late, Site: 5, Expires: expires(60)})
	s.now += 61_000
	s.refused("token_expired", command.SiteEnrol, state.SiteEnrolling{Hash: late, Peer: peer(5)})
	results := make(map[string]bool)
	for _, a := range must[[]state.Audit](t)(s.view().Audit(1, 1000)) {
		if a.Action == "peer.enrol" {
			results[a.Target+" "+a.Result] = true
		}
	}
	for _, want := range []string{"3 ok", "3 token_used", "4 token_other_site", "5 token_expired", "3 token_unknown"} {
		if !results[want] {
			t.Errorf("not audited: %s in %v", want, results)
		}
	}
}

func TestASiteThatIsEnrolledDoesNotChangeItsKeyByAnInvitation(t *testing.T) {
	s := federated(t, 1, 3)
	hash := bytes.Repeat([]byte{7}, 32)
	s.do(command.SiteInvite, state.SiteInvitation{Hash: hash, Site: 3, Expires: state.Millis(s.now + 60_000)})
	other := peer(3)
	other.Key = peer(4).Key
	s.refused("peer_key_fixed", command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: other})
	moved := peer(3)
	moved.Addresses = []string{"10.9.9.9:7400"}
	s.do(command.SiteEnrol, state.SiteEnrolling{Hash: hash, Peer: moved})
	if p := must[state.Peer](t)(s.view().Peer(3)); len(p.Addresses) != 1 {
		t.Fatalf("%+v", p)
	}
}

// A site that was cut out is refused, however its letters arrive.
func TestNothingOfASiteThatWasCutOutIsTaken(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	share(a, 2, 3)
	exchange(a, b)
	exchange(a, c)
	exchange(b, c)
	b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "迟到", Precedence: 0})
	letters := b.owed(1)
	a.do(command.PeerCut, state.PeerKey{Site: 2})
	before := a.snapshot()
	a.take(2, letters...) // directly
	a.take(3, letters...) // through another site
	if got := a.snapshot(); got != before {
		t.Fatalf("letters of the cut-out site have changed the record: %s, %s", before, got)
	}
	// We neither keep anything for it, nor forward its letters.
	last := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "给三", Precedence: 0})
	for _, c := range must[[]state.Carriage](t)(a.view().Carriages(last)) {
		if c.Site == 2 {
			t.Fatalf("a message is kept for it: %+v", c)
		}
	}
	for _, l := range b.owed(3) {
		a.do(command.RelayTake, state.RelayTaking{From: 2, Letters: []state.RelayLetter{{Dest: 3, Data: l}}})
	}
	if transits := must[[]ledger.Transit](t)(a.view().Transits(3, 10)); len(transits) != 0 {
		t.Fatalf("its letters are forwarded: %+v", transits)
	}
	for _, l := range c.owed(2) {
		a.do(command.RelayTake, state.RelayTaking{From: 3, Letters: []state.RelayLetter{{Dest: 2, Data: l}}})
	}
	if transits := must[[]ledger.Transit](t)(a.view().Transits(2, 10)); len(transits) != 0 {
		t.Fatalf("letters to it are kept: %+v", transits)
	}
	// Letters that already wait for a site are dropped when it is cut out.
	a.do(command.PeerSet, withRevision(a, 2))
	for _, l := range c.owed(2) {
		a.do(command.RelayTake, state.RelayTaking{From: 3, Letters: []state.RelayLetter{{Dest: 2, Data: l}}})
	}
	a.do(command.PeerCut, state.PeerKey{Site: 2})
	a.do(command.Expire, state.ExpireChange{Now: state.Millis(a.now)})
	if transits := must[[]ledger.Transit](t)(a.view().Transits(2, 10)); len(transits) != 0 {
		t.Fatalf("letters to it stay when it is cut out: %+v", transits)
	}
}

// snapshot returns a site's last event number, its messages and its inboxes of site 2, for comparing.
func (s *site) snapshot() string {
	s.t.Helper()
	v := s.view()
	return fmt.Sprint(s.lastEvent(), must[[]state.Message](s.t)(v.Messages(state.MessageFilter{Limit: 100})), must[[]ledger.Inbox](s.t)(v.Inboxes(2)))
}

func withRevision(s *site, n fusion.Site) state.Peer {
	p := peer(n)
	p.Revision = must[state.Peer](s.t)(s.view().Peer(n)).Revision
	return p
}
