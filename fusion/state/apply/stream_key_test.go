package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAStreamKeyIsKnownAsItIsTypedUntilItIsRevoked(t *testing.T) {
	s := newSite(t)
	key := state.StreamKey{Name: "无人机一号", Hash: state.StreamKeyHash("abcd2345")}
	s.refused("bad_name", command.StreamKeyAdd, state.StreamKey{Name: " ", Hash: key.Hash})
	s.refused("bad_token", command.StreamKeyAdd, state.StreamKey{Name: key.Name})
	s.refused("group_unknown", command.StreamKeyAdd, state.StreamKey{Name: key.Name, Hash: key.Hash, Groups: []fusion.Number{19876}})
	id := s.do(command.StreamKeyAdd, key)
	s.refused("token_known", command.StreamKeyAdd, state.StreamKey{Name: "二号", Hash: key.Hash})
	s.refused("source_name_taken", command.StreamKeyAdd, state.StreamKey{Name: key.Name, Hash: secretHash(1)})
	if got := must[state.StreamKey](t)(s.view().StreamKey(state.StreamKeyHash("ABCD 2345 "))); got.ID != id {
		t.Errorf("%+v", got)
	}
	s.do(command.StreamKeyRevoke, state.IDKey{ID: id})
	s.refused("stream_key_unknown", command.StreamKeyRevoke, state.IDKey{ID: id})
	if _, err := s.view().StreamKey(key.Hash); fusion.ReasonOf(err) != "stream_key_unknown" {
		t.Errorf("after the revocation: %v", err)
	}
}
