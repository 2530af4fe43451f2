package api_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestADispatcherAnswersWhatAnotherSiteAsksAndNobodyElseDoes(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{9}, ed25519.SeedSize))
	h.Do(command.PeerSet, state.Peer{Site: 9, Name: "县", CA: []byte{1}, Key: key.Public().(ed25519.PublicKey)})
	h.Do(command.GroupShare, state.GroupSharing{Group: 11001, Sites: []fusion.Site{9}})
	dora, carol := login(t, h, "dora"), login(t, h, "carol")
	g := must[[]state.Group](t)(dora.Groups(t.Context()))[0]
	payload := must[[]byte](t)(op.MarshalPayload(map[int]any{
		1: map[int]any{1: 11001, 2: "县指挥", 3: "talk"}, 2: map[int]any{1: 11001, 2: g.Name, 3: "talk"},
	}))
	o := op.Op{ID: fusion.ID{7}, Origin: 9, Incarnation: 1 << 32, HLC: 5, At: 5, Type: op.GroupRequested, Version: 1, Audience: []op.Sequence{{Site: g.Number.Site(), Seq: 1}}, Payload: payload}
	h.Do(command.RelayTake, state.RelayTaking{From: 9, Letters: []state.RelayLetter{{Dest: g.Number.Site(), Data: must[[]byte](t)(op.Seal(&o, op.Key(key)))}}})

	edits := must[wire.Edits](t)(dora.Edits(t.Context()))
	if len(edits.Requests) != 1 || edits.Requests[0].Wanted.Name != "县指挥" || len(edits.Shared) != 1 || edits.Shared[0].Sites[0] != 9 || len(edits.Overlays) != 0 {
		t.Fatalf("%+v", edits)
	}
	_, err := carol.Edits(t.Context())
	wants(t, err, "right_missing")
	answer := wire.EditAnswer{ID: fusion.ID{7}, Accept: true}
	wants(t, carol.AnswerEdit(t.Context(), 11001, 9, answer), "right_missing")
	wants(t, carol.EndEdit(t.Context(), 11001), "right_missing")
	wants(t, dora.EndEdit(t.Context(), 11001), "overlay_unknown")
	wants(t, dora.AnswerEdit(t.Context(), 11001, 8, answer), "request_unknown")
	if err := dora.AnswerEdit(t.Context(), 11001, 9, answer); err != nil {
		t.Fatal(err)
	}
	if got := must[[]state.Group](t)(dora.Groups(t.Context()))[0]; got.Name != "县指挥" {
		t.Fatalf("%+v", got)
	}
	wants(t, dora.AnswerEdit(t.Context(), 11001, 9, answer), "request_answered")
}
