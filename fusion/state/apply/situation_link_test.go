package apply_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// secretHash is the hash of the n-th secret.
func secretHash(n byte) []byte { return bytes.Repeat([]byte{n}, 32) }

func TestASituationLinkIsKnownByItsHashUntilItIsRevokedOrOver(t *testing.T) {
	s := newSite(t)
	in := func(seconds int64) state.Millis { return state.Millis(s.now + seconds*1000) }
	s.refused("bad_name", command.SituationLinkAdd, state.SituationLink{Name: " ", Hash: secretHash(1)})
	s.refused("bad_token", command.SituationLinkAdd, state.SituationLink{Name: "大厅", Hash: secretHash(1)[1:]})
	s.refused("bad_end", command.SituationLinkAdd, state.SituationLink{Name: "大厅", Hash: secretHash(1), Expires: in(-60)})
	id := s.do(command.SituationLinkAdd, state.SituationLink{Name: "大厅", Hash: secretHash(1), Revoked: 1, By: "somebody else"})
	s.refused("token_known", command.SituationLinkAdd, state.SituationLink{Name: "走廊", Hash: secretHash(1)})
	short := s.do(command.SituationLinkAdd, state.SituationLink{Name: "车载", Hash: secretHash(2), Expires: in(60)})
	ended := func(n byte) state.Millis {
		return must[state.SituationLink](t)(s.view().SituationLink(secretHash(n))).Ended(state.Millis(s.now))
	}
	if ended(1) != 0 || ended(2) != 0 {
		t.Fatal("a new link has ended")
	}
	s.now += 61_000
	if ended(1) != 0 || ended(2) == 0 {
		t.Error("a link without an end has ended, or the other one has not")
	}
	s.do(command.SituationLinkRevoke, state.IDKey{ID: short}) // by another node's clock it may still work
	s.do(command.SituationLinkRevoke, state.IDKey{ID: id})
	s.refused("link_unknown", command.SituationLinkRevoke, state.IDKey{ID: fusion.ID{9}})
	l := must[state.SituationLink](t)(s.view().SituationLink(secretHash(1)))
	if l.Revoked == 0 || l.RevokedBy == "" || l.By == "somebody else" {
		t.Errorf("%+v", l)
	}
	if l := must[state.SituationLink](t)(s.view().SituationLink(secretHash(2))); l.Revoked == 0 {
		t.Errorf("%+v", l)
	}
}

func TestSituationLinksAreLimitedAndSomeThatEndedAreKept(t *testing.T) {
	s := newSite(t)
	add := func(n int) state.SituationLink {
		return state.SituationLink{Name: fmt.Sprint("屏 ", n), Hash: secretHash(byte(n))}
	}
	for n := range state.MaxSituationLinks {
		s.do(command.SituationLinkAdd, add(n))
	}
	s.refused("too_many_links", command.SituationLinkAdd, add(100))
	for n := 100; n < 100+2*state.MaxSituationLinks; n++ {
		all := must[[]state.SituationLink](t)(s.view().SituationLinks())
		for _, l := range all {
			if l.Revoked == 0 {
				s.do(command.SituationLinkRevoke, state.IDKey{ID: l.ID})
				break
			}
		}
		s.do(command.SituationLinkAdd, add(n))
	}
	if all := must[[]state.SituationLink](t)(s.view().SituationLinks()); len(all) != 2*state.MaxSituationLinks {
		t.Errorf("%d links are kept", len(all))
	}
}
