package partnerlink

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/voice"
)

func TestOnlyTheChangedPartsOfAPictureAreSent(t *testing.T) {
	ours, theirs, sent := emptyPicture(), emptyPicture(), sentParts{}
	send := func() string {
		change, err := sent.change(ours)
		if err == nil {
			theirs, err = applyChange(theirs, change)
		}
		if err != nil || !reflect.DeepEqual(ours, theirs) {
			t.Fatalf("%v: %+v, want %+v", err, theirs, ours)
		}
		return string(change)
	}
	ours.Site, ours.Until, ours.Locations = "临安", 5, []partner.DisclosedLocation{{Name: "老王", Lat: 30}}
	send()
	if got := send(); got != "{}" {
		t.Error(got)
	}
	ours.Locations = []partner.DisclosedLocation{}
	if got := send(); got != `{"locations":[]}` {
		t.Error(got)
	}
}

func TestAPictureHasLimitsAndOnlyWhatCanBeDrawn(t *testing.T) {
	for change, want := range map[string]error{
		`{"alerts":[` + strings.Repeat("{},", partner.MaxItems) + `{}]}`: partner.ErrTooMuch,
		`{"alerts":{}}`: partner.ErrMalformed,
		`{"locations":[{"lat":91}],"annotations":[{"kind":"point"}],"later":1,"groups":null}`: nil,
	} {
		got, err := applyChange(emptyPicture(), []byte(change))
		if !errors.Is(err, want) || (err == nil && !reflect.DeepEqual(got, emptyPicture())) {
			t.Errorf("%.60s: %+v, %v", change, got, err)
		}
	}
}

func TestSendingSpeechAllocatesNothing(t *testing.T) {
	g := &leg{link: &link{outgoing: make(chan frame, 1)}}
	p, to := &voice.Packet{Seq: 7, Time: 960, Payload: []byte("opus")}, []voice.Target{{}}
	var f frame
	allocations := testing.AllocsPerRun(10, func() {
		g.Deliver(p, to)
		f = <-g.link.outgoing
	})
	if got := f.packet(); allocations != 0 || got.Seq != 7 || got.Time != 960 || string(got.Payload) != "opus" {
		t.Errorf("%v allocations, %+v", allocations, got)
	}
}

func FuzzPicture(f *testing.F) {
	f.Add([]byte(`{"site":"a","annotations":[{"kind":"point","points":[{"lat":1,"lon":2}]}],"groups":[{"talk":true}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if p, err := applyChange(emptyPicture(), data); err == nil && (p.Groups == nil || len(p.Groups) > partner.MaxItems) {
			t.Errorf("%+v", p)
		}
	})
}

func FuzzFrame(f *testing.F) {
	sample := newFrame(packetFrame, fusion.ID{1}, true)
	sample.addPacket(&voice.Packet{Payload: []byte("opus")})
	f.Add(sample.data[:sample.size])
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := parseFrame(data)
		if err == nil && (!bytes.HasSuffix(data, got.body()) ||
			(got.kind() == packetFrame && len(got.packet().Payload) == 0)) {
			t.Errorf("%x", got.body())
		}
	})
}

func FuzzInvitation(f *testing.F) {
	f.Add(Invitation{Addresses: []string{"[::1]:8443"}, Pin: make([]byte, 32), Secret: "s"}.String())
	f.Fuzz(func(t *testing.T, text string) {
		i, err := ParseInvitation(text)
		if err == nil && strings.ContainsAny(strings.Join(i.Addresses, ""), "/?#@ ") {
			t.Errorf("%q", i.Addresses)
		}
	})
}

func TestALateTextSaysWhenItWasWritten(t *testing.T) {
	m := partner.DisclosedMessage{Text: "走西桥", At: 1000}
	for came, want := range map[int64]string{3000: "走西桥", 90_000: "［写于 1月1日 08:00:01］走西桥"} {
		if got := textOf(m, m.Group, time.UnixMilli(came)).Text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
