package webrtc

import (
	_ "embed"
	"strings"
	"testing"

	"github.com/pion/sdp/v3"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// goldenVideo is what Chromium 156 offers for one slot and a camera in three layers.
//
//go:embed testdata/chromium-video.sdp
var goldenVideo string

func TestChromiumsPicturesAreAnswered(t *testing.T) {
	s := startServer(t, Config{})
	v, answer, err := s.OpenVideo(t.Context(), VideoOffer{
		SDP: goldenVideo, Screens: MaxScreens, Tracks: MaxTracks,
	}, newVideoRecorder())
	if err != nil {
		t.Fatal(err)
	}
	if v.Screens() != 1 || len(v.Tracks()) != 1 || v.Tracks()[0] != video.H264 {
		t.Errorf("%d slots, tracks %v", v.Screens(), v.Tracks())
	}
	var d sdp.SessionDescription
	if err := d.UnmarshalString(answer); err != nil {
		t.Fatalf("%v\n%s", err, answer)
	}
	if f := d.MediaDescriptions[0].MediaName.Formats; strings.Join(f, " ") != "116 117 96 97" {
		t.Errorf("the slot has %v: want H.264 main and VP8, each with its repetitions", f)
	}
	if f := d.MediaDescriptions[1].MediaName.Formats; strings.Join(f, " ") != "108 109" {
		t.Errorf("the camera has %v: want H.264 constrained baseline alone", f)
	}
	for _, want := range []string{"a=simulcast:recv 0;1;2\r\n", "a=rid:2 recv\r\n", "a=rtcp-fb:108 transport-cc\r\n", "a=sendonly\r\n", "a=recvonly\r\n", "a=extmap:10 " + extRid + "\r\n"} {
		if !strings.Contains(answer, want) {
			t.Errorf("the answer lacks %q:\n%s", want, answer)
		}
	}
}

func TestAPageFilmsInVP8WhileAFirefoxWithoutH264Watches(t *testing.T) {
	s := startServer(t, Config{})
	senderCodec := func() video.Codec {
		t.Helper()
		v, _, err := s.OpenVideo(t.Context(), VideoOffer{SDP: goldenVideo, Tracks: 1}, newVideoRecorder())
		if err != nil {
			t.Fatal(err)
		}
		return v.Tracks()[0]
	}
	firefox := VideoOffer{SDP: strings.ReplaceAll(goldenVideo, "H264/", "H261/"), Screens: 1}
	v, _, err := s.OpenVideo(t.Context(), firefox, newVideoRecorder())
	if err != nil {
		t.Fatal(err)
	}
	if c := senderCodec(); c != video.VP8 {
		t.Errorf("the page sends %s, want VP8", c)
	}
	v.Close()
	if c := senderCodec(); c != video.H264 {
		t.Errorf("after the Firefox has left, the page sends %s, want H.264", c)
	}
}

// Whatever it offers, a client that may only send gets no slot, and one that may only watch gets no track.
func TestAnOfferGetsNoMoreThanIsGranted(t *testing.T) {
	s := startServer(t, Config{})
	both := strings.ReplaceAll(strings.ReplaceAll(goldenVideo, "a=recvonly", "a=sendrecv"), "a=sendonly", "a=sendrecv")
	for _, q := range []struct{ screens, tracks, wantScreens, wantTracks int }{{0, 1, 0, 1}, {1, 0, 1, 0}, {2, 0, 2, 0}, {99, 99, 2, 0}} {
		v, _, err := s.OpenVideo(t.Context(), VideoOffer{SDP: both, Screens: q.screens, Tracks: q.tracks}, newVideoRecorder())
		if err != nil {
			t.Fatal(err)
		}
		if v.Screens() != q.wantScreens || len(v.Tracks()) != q.wantTracks {
			t.Errorf("%+v: got %d slots and %d tracks", q, v.Screens(), len(v.Tracks()))
		}
	}
}

func TestOffersOfPicturesThatCannotWorkAreTheCallersFault(t *testing.T) {
	s := startServer(t, Config{})
	for name, offer := range map[string]string{
		"empty":       "",
		"too long":    goldenVideo + strings.Repeat("a=x\r\n", 40000),
		"speech only": goldenOffer,
		"no codec":    strings.NewReplacer("H264/", "H261/", "VP8/", "VP7/").Replace(goldenVideo),
		"same mid":    strings.ReplaceAll(goldenVideo, "a=mid:1\r\n", "a=mid:0\r\n"),
		"40 m-lines":  goldenVideo + strings.Repeat(goldenVideo[strings.Index(goldenVideo, "m=video"):], 20),
	} {
		if _, _, err := s.OpenVideo(t.Context(), VideoOffer{
			SDP: offer, Screens: 1, Tracks: 1,
		}, newVideoRecorder()); fusion.FaultOf(err) != fusion.BadRequest {
			t.Errorf("%s: %v", name, err)
		}
	}
	if st := s.Stats(); st.Sessions != 0 {
		t.Errorf("%+v", st)
	}
}

func FuzzVideoOffer(f *testing.F) {
	f.Add(goldenVideo)
	f.Add("v=0\r\n")
	s := newTestServer(f)
	f.Fuzz(func(t *testing.T, text string) {
		o, err := parseVideoOffer(VideoOffer{SDP: text, Screens: 4, Tracks: 2})
		if err != nil {
			return
		}
		v, err := s.newVideoSession(o, newVideoRecorder())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.answerVideo(v, o); err != nil {
			t.Fatal(err)
		}
	})
}
