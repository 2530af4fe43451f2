package tree_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// newSketchValley has cards of 229 octets.
func newSketchValley(t *testing.T) *valley {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	v.run(10 * time.Second)
	v.up, v.down = v.Sites[dark].AddCard(textCoder), v.Sites[valleyCounty].AddCard(textCoder)
	v.up.Octets, v.down.Octets = 229, 229
	v.up.Connect(v.down)
	v.Sites[dark].Disconnect(v.Sites[valleyCounty])
	v.run(30 * time.Minute)
	return v
}

// attach sends a file from the dark township to everybody.
func (v *valley) attach(name, mediaType string) (state.FilePart, state.Attachment) {
	a := state.Attachment{Hash: fmt.Sprintf("sha256:%x", noise(name, 32)), Name: name, Type: mediaType, Size: 180_000}
	v.Sites[dark].Do(command.FileStored, a)
	id := v.Sites[dark].Do(command.MessagePost, state.Message{From: fusion.NewNumber(dark, 1), To: []fusion.Number{everybody},
		Text: "照片", Attachments: []state.Attachment{a}, Precedence: fusion.Routine})
	return state.FilePart{Message: id}, a
}

func noise(seed string, octets int) []byte {
	var key [32]byte
	copy(key[:], seed)
	data := make([]byte, octets)
	_, _ = rand.NewChaCha8(key).Read(data)
	return data
}

func (v *valley) owedSketches() int {
	owed, err := v.Sites[dark].State().OwedSketches()
	if err != nil {
		v.t.Fatal(err)
	}
	return len(owed)
}

func (v *valley) sketchAt(s fusion.Site, a state.Attachment) state.ContentSketch {
	if x, _, _ := v.Sites[s].State().Content(a.Hash); x.Sketch != nil {
		return *x.Sketch
	}
	return state.ContentSketch{}
}

func (v *valley) sketchWay(p state.FilePart) state.SketchWay {
	v.t.Helper()
	m, _ := v.Sites[dark].State().Message(p.Message)
	ways, err := v.Sites[dark].State().SketchWays(m)
	if err != nil || len(ways) != 1 || ways[0].Site != valleyCounty {
		v.t.Fatalf("%+v, %v", ways, err)
	}
	return ways[0]
}

// lacksFiles reports whether a sender is told that the county has the message without its file.
func (v *valley) lacksFiles(p state.FilePart) bool {
	v.t.Helper()
	record := v.Sites[dark].State()
	m, _ := record.Message(p.Message)
	live := delivery.Live{Now: m.At, Presence: func(fusion.Number) (e presence.Entry) { return e }}
	s, err := delivery.NewReader(record, live).Message(m)
	if err != nil {
		v.t.Fatal(err)
	}
	return slices.ContainsFunc(s.Awaited, func(x delivery.Awaited) bool { return x.Site == valleyCounty && x.LacksFiles })
}

func TestAVoiceNoteIsNotDeliveredBeforeItCanBeHeard(t *testing.T) {
	v := newSketchValley(t)
	p, _ := v.attach("语音.webm", "audio/webm")
	if v.run(20 * time.Minute); !v.lacksFiles(p) {
		t.Error("its name alone counts as delivered")
	}
	v.Sites[dark].Do(command.FileSketch, state.FileSketch{FilePart: p, Data: noise("sketch", 500)})
	if v.run(20 * time.Minute); v.lacksFiles(p) {
		t.Error("its sketch doesn't count")
	}
}

func TestAPhotoCrossesInFourShortMessagesAndTenSecondsOfSpeechInNine(t *testing.T) {
	for _, x := range []struct {
		name, mediaType  string
		octets, messages int
	}{{"IMG_20270108_213000.jpg", "image/jpeg", 580, 4}, {"语音.webm", "audio/webm;codecs=opus", 1625, 9}} {
		v := newSketchValley(t)
		before, data := v.up.Sent, noise("sketch", x.octets)
		p, a := v.attach(x.name, x.mediaType)
		if !v.sketchWay(p).Owed {
			t.Fatal("no sketch is owed")
		}
		v.Sites[dark].Do(command.FileSketch, state.FileSketch{FilePart: p, Data: data})
		v.wantShown(valleyCounty, p.Message, 1)
		if way := v.sketchWay(p); way.State != state.Waiting {
			t.Errorf("after one short message: %+v", way)
		}
		v.run(time.Hour)
		for _, s := range []fusion.Site{1, 2, valleyCounty, lit} {
			if !bytes.Equal(v.sketchAt(s, a).Data, data) {
				t.Errorf("site %d lacks the sketch of %s", s, x.name)
			}
		}
		if way := v.sketchWay(p); v.up.Sent-before > x.messages || way.State != state.Arrived || v.owedSketches() > 0 {
			t.Errorf("%s: %d short messages, %+v", x.name, v.up.Sent-before, way)
		}
		v.Sites[valleyCounty].Do(command.ContentHere, state.ContentKey{Hash: a.Hash})
		if v.sketchAt(valleyCounty, a).Data != nil {
			t.Error("the sketch outlives the coming of the original")
		}
	}
}

func TestWordsOvertakeASketchUntilADispatcherAsksForIt(t *testing.T) {
	v := newSketchValley(t)
	p, a := v.attach("语音.webm", "audio/webm")
	v.Sites[dark].Do(command.FileSketch, state.FileSketch{FilePart: p, Data: noise("sketch", 1625)})
	v.run(3 * time.Minute)
	clerk := fusion.NewNumber(dark, 1)
	v.wantShown(valleyCounty, v.write(clerk, fusion.Routine, "村口的路可以通车了"), 1)
	for i := range 30 {
		v.write(clerk, fusion.Routine, fmt.Sprintf("%x", noise(fmt.Sprint(i), 100)))
	}
	v.run(10 * time.Minute)
	v.Sites[2].Do(command.FileSketchAsk, state.ContentKey{Hash: a.Hash}) // at the city
	if got := v.sketchAt(2, a); got.State != state.SketchAsked {
		t.Fatalf("%+v", got)
	}
	v.run(3 * time.Minute)
	v.wantShown(valleyCounty, v.write(clerk, fusion.Immediate, "水位超过警戒线"), 1)
	if v.run(9 * time.Minute); v.sketchAt(2, a).State != state.SketchHere {
		t.Errorf("a sketch that was asked for waits behind routine texts: %+v", v.sketchAt(2, a))
	}
}

func TestASketchThatCannotBeMadeIsToldToBothSides(t *testing.T) {
	v := newSketchValley(t)
	p, a := v.attach("照片.jpg", "image/jpeg")
	none := state.FileSketch{FilePart: p, Why: state.SketchNoProgram}
	v.Sites[dark].Do(command.FileSketch, none)
	v.run(10 * time.Minute)
	if way := v.sketchWay(p); way.Why != state.SketchNoProgram || way.Owed || way.State != "" {
		t.Fatalf("%+v", way)
	}
	if got := v.sketchAt(valleyCounty, a); got.State != state.SketchNone {
		t.Errorf("the county waits for it: %+v", got)
	}
	v.Sites[valleyCounty].Do(command.FileSketchAsk, state.ContentKey{Hash: a.Hash})
	if v.run(2 * time.Minute); v.owedSketches() != 1 {
		t.Fatal("it isn't tried again")
	}
	v.Sites[dark].Do(command.FileSketch, none)
	if v.run(3 * time.Minute); v.sketchAt(valleyCounty, a).State != state.SketchNone {
		t.Errorf("%+v", v.sketchAt(valleyCounty, a))
	}
}

func TestOnlyWhatCrossesAThinLinkIsOwedASketch(t *testing.T) {
	v := newSketchValley(t)
	table, _ := v.attach("名单.xlsx", "application/octet-stream")
	if way := v.sketchWay(table); way.Kind != "" || v.owedSketches() > 0 {
		t.Errorf("a spreadsheet: %+v", way)
	}
	v.mendFibre()
	early, _ := v.attach("一.jpg", "image/jpeg")
	if v.run(time.Minute); v.owedSketches() > 0 {
		t.Error("a sketch is owed on a fast link")
	}
	// The site doesn't know yet that the fibre is gone.
	v.Sites[dark].Disconnect(v.Sites[valleyCounty])
	v.attach("二.jpg", "image/jpeg")
	if v.run(10 * time.Minute); v.owedSketches() != 1 {
		t.Errorf("%d sketches are owed", v.owedSketches())
	}
	m, _ := v.Sites[dark].State().Message(early.Message)
	if ways, err := v.Sites[dark].State().SketchWays(m); len(ways) > 0 || err != nil {
		t.Errorf("a photo that went by the fibre is said to wait: %+v, %v", ways, err)
	}
}
