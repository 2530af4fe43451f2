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
	h.Do(command.GroupShare, state.GroupSharing{Group: group1, Sites: []fusion.Site{9}})
	dora, carol := login(t, h, "dora"), login(t, h, "carol")
	g := must[[]state.Group](t)(dora.Groups(t.Context()))[0]
	// Site 9 asks to rename our group. The payload has the wanted definition (1) and the present one (2).
	payload := must[[]byte](t)(op.MarshalPayload(map[int]any{
		1: map[int]any{1: group1, 2: "县指挥", 3: "talk"}, 2: map[int]any{1: group1, 2: g.Name, 3: "talk"},
	}))
	o := op.Op{ID: fusion.ID{7}, Origin: 9, Incarnation: 1 << 32, HLC: 5, At: 5, Type: op.GroupRequested, Version: 1, Audience: []op.Sequence{{Site: g.Number.Site(), Seq: 1}}, Payload: payload}
	h.Do(command.RelayTake, state.RelayTaking{From: 9, Letters: []state.RelayLetter{{Dest: g.Number.Site(), Data: must[[]byte](t)(op.Seal(&o, op.Key(key)))}}})

	edits := must[wire.Edits](t)(dora.Edits(t.Context()))
	if len(edits.Requests) != 1 || edits.Requests[0].Wanted.Name != "县指挥" || len(edits.Shared) != 1 || edits.Shared[0].Sites[0] != 9 || len(edits.Overlays) != 0 {
		t.Fatalf("%+v", edits)
	}
	_, err := carol.Edits(t.Context())
	wantReason(t, err, "right_missing")
	answer := wire.EditAnswer{ID: fusion.ID{7}, Accept: true}
	wantReason(t, carol.AnswerEdit(t.Context(), group1, 9, answer), "right_missing")
	wantReason(t, carol.EndEdit(t.Context(), group1), "right_missing")
	wantReason(t, dora.EndEdit(t.Context(), group1), "overlay_unknown")
	wantReason(t, dora.AnswerEdit(t.Context(), group1, 8, answer), "request_unknown")
	if err := dora.AnswerEdit(t.Context(), group1, 9, answer); err != nil {
		t.Fatal(err)
	}
	if got := must[[]state.Group](t)(dora.Groups(t.Context()))[0]; got.Name != "县指挥" {
		t.Fatalf("%+v", got)
	}
	wantReason(t, dora.AnswerEdit(t.Context(), group1, 9, answer), "request_answered")
}
