package api_test

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestASketchIsAskedForByADispatcherAndShownUntilTheOriginalComes(t *testing.T) {
	t.Parallel()
	h := apitest.New(t, apitest.Options{})
	message, _, photo, speech := addOtherSite(t, h)
	dora, alice, path := login(t, h, "dora"), login(t, h, "alice"), " /files/"+photo+"/sketch"
	wantReply(t, h, dora, "GET"+path, "", 404, "file_on_its_way")
	wantReply(t, h, alice, "POST"+path, "{}", 403, "right_missing")
	wantReply(t, h, dora, "POST /files/"+speech+"/sketch", "{}", 409, "no_sketch")
	wantReply(t, h, dora, "POST"+path, "{}", 204, "")
	wantReply(t, h, dora, "GET /contents", "", 200, `"sketch":{"state":"asked"}`)

	self, now := must[state.Site](t)(siteOf(h)).Number, time.Now().UnixMilli()
	sketch := state.FileSketch{FilePart: state.FilePart{Message: message}, Data: []byte("a small picture")}
	o := op.Op{ID: fusion.ID{2, 5}, Origin: 2, Incarnation: 1<<32 | 2, HLC: uint64(now) << 16, At: now, Type: op.FileSketched, Version: 1,
		Precedence: uint8(fusion.Routine), Audience: []op.Sequence{{Site: self, Seq: 5}}, Payload: must[[]byte](t)(op.MarshalPayload(sketch))}
	key := op.Key(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{2}, ed25519.SeedSize)))
	h.Do(command.RelayTake, state.RelayTaking{From: 2, Letters: []state.RelayLetter{{Dest: self, Data: must[[]byte](t)(op.Seal(&o, key))}}})
	wantReply(t, h, dora, "GET"+path, "", 200, "a small picture")
	if list := wantReply(t, h, dora, "GET /contents", "", 200, `"sketch":{"state":"here"}`); strings.Contains(list, "data") {
		t.Error(list)
	}
	h.Do(command.ContentHere, state.ContentKey{Hash: photo})
	wantReply(t, h, dora, "GET"+path, "", 404, "file_unknown")
}
