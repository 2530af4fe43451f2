package api_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// fakeCamera is a camera that remembers its commands.
type fakeCamera struct {
	commands []video.Steer
	replayed video.Clip
}

func (d *fakeCamera) Start()                  {}
func (d *fakeCamera) Stop()                   {}
func (d *fakeCamera) KeyFrame(uint8)          {}
func (d *fakeCamera) Rate(uint8, uint64)      {}
func (d *fakeCamera) Presets() []video.Preset { return []video.Preset{{Number: 3, Name: "闸门"}} }
func (d *fakeCamera) Steer(s video.Steer, done func(error)) {
	d.commands = append(d.commands, s)
	done(nil)
}
func (d *fakeCamera) Recordings(from, _ time.Time, done func([]video.Clip, error)) {
	done([]video.Clip{{Name: "a", From: from, To: from.Add(time.Minute), Octets: 5}}, nil)
}
func (d *fakeCamera) Replay(c video.Clip, done func(fusion.ID, error)) {
	d.replayed = c
	done(fusion.ID{9}, nil)
}

func TestACameraIsSteeredByOneDispatcherAtATime(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	d, id := &fakeCamera{}, fusion.ID{7}
	if _, err := h.Video.Add(video.Info{ID: id, Name: "北堤球机", Online: true, Powers: video.Steers | video.Records}, d); err != nil {
		t.Fatal(err)
	}
	commander := must[state.User](t)(userOf(h, "carol"))
	commander.Roles = []fusion.Role{fusion.Commander}
	h.Do(command.UserSet, state.UserChange{User: commander})
	alice, carol, dora := login(t, h, "alice"), login(t, h, "carol"), login(t, h, "dora")
	steer := func(q wire.VideoSteer) error { return dora.Steer(t.Context(), id, q) }
	for _, q := range []wire.VideoSteer{{Pan: 0.5}, {Pan: 0.5}, {}, {Preset: 3, Do: "set"}} {
		if err := steer(q); err != nil {
			t.Fatal(err)
		}
	}
	if want := []video.Steer{{Pan: 0.5, By: "dora"}, {Pan: 0.5, By: "dora"}, {By: "dora"},
		{Preset: 3, Do: video.Set, By: "dora"}}; !slices.Equal(d.commands, want) {
		t.Errorf("the camera was told %v", d.commands)
	}
	wantReason(t, steer(wire.VideoSteer{Pan: 2}), "bad_speed")
	wantReason(t, steer(wire.VideoSteer{Pan: 1, Preset: 1}), "bad_preset")
	wantReason(t, steer(wire.VideoSteer{Preset: 1, Do: "burn"}), "bad_preset")
	wantReason(t, carol.Steer(t.Context(), id, wire.VideoSteer{Tilt: 1}), "steered_by_another")
	wantReason(t, alice.Steer(t.Context(), id, wire.VideoSteer{Tilt: 1}), "right_missing")
	wantReason(t, dora.Steer(t.Context(), fusion.ID{8}, wire.VideoSteer{Tilt: 1}), "source_unknown")
	if got := must[[]wire.VideoPreset](t)(carol.Presets(t.Context(), id)); len(got) != 1 || got[0].Name != "闸门" {
		t.Errorf("presets %v", got)
	}
	clips := must[[]wire.VideoClip](t)(dora.Clips(t.Context(), id, 1000, 2000))
	if len(clips) != 1 || clips[0] != (wire.VideoClip{Name: "a", From: 1000, To: 61000, Size: 5}) {
		t.Fatalf("clips %v", clips)
	}
	_, err := dora.Clips(t.Context(), id, 2000, 1000)
	wantReason(t, err, "bad_query")
	if got := must[fusion.ID](t)(dora.Replay(t.Context(), id, clips[0])); got != (fusion.ID{9}) || d.replayed.Name != "a" ||
		d.replayed.To.UnixMilli() != 61000 {
		t.Errorf("Replay returned source %v; the camera was asked for %v", got, d.replayed)
	}
	h.Kill() // writes the waiting audit entries
	audited := map[string]int{}
	err = h.Record.View(func(v *state.View) error {
		all, err := v.Audit(0, 100)
		for _, a := range all {
			audited[a.Action+" "+a.Target]++
		}
		return err
	})
	if err != nil || audited["steer 北堤球机"] != 1 || audited["preset 北堤球机"] != 1 || audited["replay 北堤球机"] != 1 {
		t.Errorf("%v; the audit has %v", err, audited)
	}
}

func userOf(h *apitest.House, name string) (u state.User, err error) {
	err = h.Record.View(func(v *state.View) error {
		u, err = v.User(name)
		return err
	})
	return u, err
}

func TestWhatAUserHasArrangedIsItsOwn(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice, bob := login(t, h, "alice"), login(t, h, "bob")
	if err := alice.SetArrangement(t.Context(), "video", `{"wall":4}`); err != nil {
		t.Fatal(err)
	}
	if a, b := must[string](t)(alice.Arrangement(t.Context(), "video")), must[string](t)(bob.Arrangement(t.Context(), "video")); a != `{"wall":4}` || b != "" {
		t.Errorf("alice has %q, bob %q", a, b)
	}
}

// A dispatcher's message with a picture lets its recipients watch, and nobody else. The same message from
// somebody without that right doesn't.
func TestAPushedPictureIsSeenByThoseWhoGotTheMessage(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	id := fusion.ID{7}
	if _, err := h.Video.Add(video.Info{ID: id, Name: "坝顶", Online: true}, &fakeCamera{}); err != nil {
		t.Fatal(err)
	}
	alice, carol, dora := login(t, h, "alice"), login(t, h, "carol"), login(t, h, "dora")
	post := func(c *sdk.Client) fusion.ID {
		return must[state.Message](t)(c.Send(t.Context(), sdk.NewID(),
			sdk.Message{To: []fusion.Number{group1}, Text: "请看 video:" + id.String()})).ID
	}
	pushed, forged := post(dora), post(alice)
	for _, x := range []struct {
		who     *sdk.Client
		message fusion.ID
		reason  string
	}{
		{alice, fusion.ID{}, "source_unknown"}, // names no message
		{alice, pushed, ""},
		{alice, forged, "source_unknown"},
		{carol, pushed, "source_unknown"}, // not a recipient
		{dora, fusion.ID{}, ""},           // a dispatcher needs no message
	} {
		if got := watch(t, h, x.who, map[string]any{"source": id, "message": x.message}); got != x.reason {
			t.Errorf("%v: %q, want %q", x.message, got, x.reason)
		}
	}
}

// watch asks for a source as a page does, and gives the reason if that is refused.
func watch(t *testing.T, h *apitest.House, who *sdk.Client, f map[string]any) (reason string) {
	t.Helper()
	d := websocket.Dialer{TLSClientConfig: h.Client.Transport.(*http.Transport).TLSClientConfig}
	ws, _, err := d.DialContext(t.Context(), "wss"+strings.TrimPrefix(h.URL, "https")+"/api/v1/ws", http.Header{"Authorization": {"Bearer " + who.Token()}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = ws.Close() }()
	f["t"], f["id"] = "watch", 7
	if err := errors.Join(ws.WriteJSON(map[string]any{"t": "hello", "after": newEventsOnly}), ws.WriteJSON(f)); err != nil {
		t.Fatal(err)
	}
	for {
		var m struct {
			Re    int
			Error struct{ Reason string }
		}
		if err := ws.ReadJSON(&m); err != nil {
			t.Fatal(err)
		}
		if m.Re == 7 {
			return m.Error.Reason
		}
	}
}
