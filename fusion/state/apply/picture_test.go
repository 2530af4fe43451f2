package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

var pictureID = fusion.ID{0xaa, 1}

func pictureRequest(at fusion.Site) state.PictureRequest {
	return state.PictureRequest{ID: pictureID, Source: fusion.ID{7}, Site: at, Group: 10100, Unit: 10001, Text: "调取画面：坝顶", From: 1_700_000_000_000, Seconds: 20, Precedence: fusion.Priority}
}

// reply answers the request at the site that has the source.
func (s *site) reply(x state.PictureReply) state.Result {
	cmd := s.command(command.PictureReply, x)
	cmd.ID = pictureID
	return s.apply(cmd)
}

func TestPicturesAskedForComeAsAMessageOfWhoAsked(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	share(a, 2, 3)
	exchange(a, b)
	exchange(a, c)
	a.do(command.PictureAsk, pictureRequest(2))
	exchange(a, b)
	r := must[state.PictureRequest](t)(b.view().PictureRequest(pictureID))
	if r.State != state.PicturesAsked || r.By != "zhang@1" || r.Seconds != 20 || r.Precedence != fusion.Priority || r.Site != 2 {
		t.Fatalf("%+v", r)
	}
	b.do(command.FileStored, sampleFile())
	if res := b.reply(state.PictureReply{Files: []state.Attachment{sampleFile()}}); res.Reason != "" {
		t.Fatal(res)
	}
	exchange(b, c) // it arrives before the request, and waits
	if _, err := c.view().Message(pictureID); err == nil {
		t.Fatal("site 3 accepted the answer before it knew the request")
	}
	exchange(a, c)
	exchange(a, b)
	for _, s := range []*site{a, b, c} {
		m := must[state.Message](t)(s.view().Message(pictureID))
		if m.From != 10001 || !slices.Equal(m.To, []fusion.Number{10100}) || len(m.Attachments) != 1 || m.Precedence != fusion.Priority {
			t.Errorf("site %d has %+v", s.number(), m)
		}
		if r := must[state.PictureRequest](t)(s.view().PictureRequest(pictureID)); r.State != state.PicturesSent {
			t.Errorf("site %d: %+v", s.number(), r)
		}
	}
	if m := must[state.Message](t)(a.view().Message(pictureID)); m.By != "zhang" {
		t.Errorf("by %s", m.By)
	}
	if x, there, err := a.view().Content(sampleFile().Hash); err != nil || !there || x.From != 2 || x.Precedence != fusion.Priority {
		t.Errorf("the clip is not on its way: %+v, %v", x, err)
	}
	if res := b.reply(state.PictureReply{Reason: "again"}); res.Reason != "" || must[state.PictureRequest](t)(b.view().PictureRequest(pictureID)).State != state.PicturesSent {
		t.Errorf("answered twice: %+v", res)
	}
}

func TestWhoAskedIsToldWhyThereAreNoPictures(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	a.do(command.PictureAsk, pictureRequest(2))
	exchange(a, b)
	b.reply(state.PictureReply{Reason: "nothing_recorded"})
	exchange(a, b)
	if r := must[state.PictureRequest](t)(a.view().PictureRequest(pictureID)); r.State != state.PicturesRefused || r.Reason != "nothing_recorded" {
		t.Errorf("%+v", r)
	}
}

func TestPicturesAreAskedForWithinBounds(t *testing.T) {
	a := federated(t, 1, 2)
	a.refused("not_shared", command.PictureAsk, pictureRequest(2))
	x := pictureRequest(1)
	x.Seconds = 61
	a.refused("clip_too_long", command.PictureAsk, x)
	x = pictureRequest(1)
	x.Precedence = fusion.Flash
	a.refused("precedence", command.PictureAsk, x)
	x = pictureRequest(1)
	x.Group = 10002
	a.refused("group_unknown", command.PictureAsk, x)
	x = pictureRequest(1)
	x.ID = a.do(command.PictureAsk, pictureRequest(1))
	a.refused("id_taken", command.PictureAsk, x)
}

// A site answers a request that it didn't get, or writes something other than the answer.
func TestNobodyWritesInTheNameOfOthers(t *testing.T) {
	type forged struct {
		From  fusion.Number      `cbor:"1,keyasint"`
		To    []fusion.Number    `cbor:"3,keyasint"`
		Text  string             `cbor:"4,keyasint"`
		Files []state.Attachment `cbor:"5,keyasint"`
		Asked bool               `cbor:"7,keyasint"`
	}
	level := uint8(fusion.Priority)
	good := forged{10001, []fusion.Number{10100}, pictureRequest(2).Text, []state.Attachment{sampleFile()}, true}
	const correctAnswer = 6 // the last case; all others must be refused
	for i, change := range []func(*forged){
		func(x *forged) { x.From = 10002 },
		func(x *forged) { x.Text = "立即撤离" },
		func(x *forged) { x.To = []fusion.Number{10100, 10003} },
		func(x *forged) { x.Files = nil },
		func(x *forged) { x.Asked = false },
		func(*forged) { level = uint8(fusion.Flash) },
		func(*forged) { level = uint8(fusion.Priority) }, // the correct answer
	} {
		a, b := federated(t, 1, 2), federated(t, 2, 1)
		share(a, 2)
		exchange(a, b)
		a.do(command.PictureAsk, pictureRequest(2))
		x := good
		change(&x)
		o := op.Op{ID: pictureID, Origin: 2, Incarnation: 1<<32 | 2, HLC: 1, At: 1, Type: op.MessageSent, Version: 1, Precedence: level, Audience: []op.Sequence{{Site: 1, Seq: 1000}}, By: "wang",
			Payload: must[[]byte](t)(op.MarshalPayload(x))}
		a.take(2, must[[]byte](t)(op.Seal(&o, siteKey(2))))
		if m, err := a.view().Message(pictureID); (err == nil) != (i == correctAnswer) {
			t.Errorf("%d: %+v, %v", i, m, err)
		}
	}
}
