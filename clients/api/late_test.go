package api_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// addOtherSite enrols site 2. That site shares group 20100, sends it a message with a photo, and speaks
// there.
func addOtherSite(t *testing.T, h *apitest.House) (message, burst fusion.ID, photo, speech string) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{2}, ed25519.SeedSize))
	h.Do(command.PeerSet, state.Peer{Site: 2, Name: "县", CA: []byte{1}, Key: key.Public().(ed25519.PublicKey)})
	message, burst = fusion.ID{2, 3}, fusion.ID{2, 9}
	photo, speech = fmt.Sprintf("sha256:%064x", 1), fmt.Sprintf("sha256:%064x", 2)
	self := must[state.Site](t)(siteOf(h))
	var x state.RelayTaking
	x.From = 2
	// The payloads' keys are the CBOR field numbers of each op; see package state.
	for i, o := range []struct {
		kind    op.Type
		id      fusion.ID
		payload map[int]any
	}{
		{op.GroupDefined, fusion.ID{2, 1}, map[int]any{1: 20100, 2: "联合", 3: "talk", 5: 4, 8: []int{int(self.Number), 2}, 9: true}},
		{op.UnitDefined, fusion.ID{2, 2}, map[int]any{1: 20001, 2: "县一队", 3: "person"}},
		{op.MessageSent, message, map[int]any{1: 20001, 3: []int{20100}, 4: "现场", 5: []map[string]any{{"hash": photo, "name": "照片.jpg", "type": "image/jpeg", "size": 1000}}}},
		{op.BurstKept, fusion.ID{2, 4}, map[int]any{1: burst, 2: []int{20100}, 3: 20001, 4: "县一队", 5: time.Now().UnixMilli(), 6: 3000, 7: 3000, 8: "opus", 9: speech, 10: 4000, 13: "released"}},
	} {
		a := op.Op{ID: o.id, Origin: 2, Incarnation: 1<<32 | 2, HLC: uint64(time.Now().UnixMilli()) << 16, At: time.Now().UnixMilli(), Type: o.kind, Version: 1, Precedence: uint8(fusion.Routine),
			Audience: []op.Sequence{{Site: self.Number, Seq: uint64(i + 1)}}, Payload: must[[]byte](t)(op.MarshalPayload(o.payload))}
		x.Letters = append(x.Letters, state.RelayLetter{Dest: self.Number, Data: must[[]byte](t)(op.Seal(&a, op.Key(key)))})
	}
	h.Do(command.RelayTake, x)
	return message, burst, photo, speech
}

func siteOf(h *apitest.House) (s state.Site, err error) {
	err = h.Record.View(func(v *state.View) (err error) {
		s, err = v.Site()
		return err
	})
	return s, err
}

func TestWhatComesFromAnotherSiteIsSaidToBeOnItsWay(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	message, burst, photo, speech := addOtherSite(t, h)
	alice := login(t, h, "alice")
	get := func(path string) (int, string) {
		t.Helper()
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodGet, h.URL+"/api/v1"+path, nil))
		req.Header.Set("Authorization", "Bearer "+alice.Token())
		res := must[*http.Response](t)(h.Client.Do(req))
		defer func() { _ = res.Body.Close() }()
		return res.StatusCode, string(must[[]byte](t)(io.ReadAll(res.Body)))
	}
	if code, body := get("/contents"); code != 200 || !strings.Contains(body, photo) || !strings.Contains(body, speech) ||
		!strings.Contains(body, message.String()) {
		t.Errorf("%d %s", code, body)
	}
	if code, body := get("/files/" + photo); code != 404 || !strings.Contains(body, "file_on_its_way") ||
		!strings.Contains(body, "0 of 1000") {
		t.Errorf("%d %s", code, body)
	}
	if code, body := get("/bursts/" + burst.String()); code != 200 || !strings.Contains(body, `"late":true`) ||
		strings.Contains(body, "arrived") {
		t.Errorf("%d %s", code, body)
	}
	h.Do(command.ContentGone, state.ContentKey{Hash: photo})
	if code, body := get("/files/" + photo); code != 404 || !strings.Contains(body, "file_gone") {
		t.Errorf("%d %s", code, body)
	}
	h.Do(command.ContentHere, state.ContentKey{Hash: speech})
	if code, body := get("/bursts/" + burst.String()); code != 200 || !strings.Contains(body, `"arrived":`) {
		t.Errorf("%d %s", code, body)
	}
	if code, body := get("/bursts/" + burst.String() + "/carriage"); code != 200 || strings.Contains(body, "site") {
		t.Errorf("another site's burst should have no carriages here: %d %s", code, body)
	}
}
