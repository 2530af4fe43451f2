package webrtc

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/pion/interceptor"
	"github.com/pion/rtp"
	pion "github.com/pion/webrtc/v4"

	"github.com/guantong-net/guantong/fusion/video"
)

// TestAProgramThatWaitsForOurHandshakeFilms has pion offer as FFmpeg does: a=setup:passive.
func TestAProgramThatWaitsForOurHandshakeFilms(t *testing.T) {
	// Consent lasts a century, so that the session survives when the test sets its last consent to 1970.
	s := startServer(t, Config{Listen: "127.0.0.1:0", Consent: 100 * 365 * 24 * time.Hour})
	var settings pion.SettingEngine
	settings.SetIncludeLoopbackCandidate(true)
	codecs := &pion.MediaEngine{}
	if err := codecs.RegisterDefaultCodecs(); err != nil {
		t.Fatal(err)
	}
	pc, err := pion.NewAPI(pion.WithMediaEngine(codecs), pion.WithSettingEngine(settings), pion.WithInterceptorRegistry(&interceptor.Registry{})).NewPeerConnection(pion.Configuration{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = pc.Close() })
	track, err := pion.NewTrackLocalStaticRTP(pion.RTPCodecCapability{
		MimeType: pion.MimeTypeH264, ClockRate: 90000,
		SDPFmtpLine: "level-asymmetry-allowed=1;packetization-mode=1;profile-level-id=42e01f",
	}, "film", "film")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := pc.AddTransceiverFromTrack(track, pion.RTPTransceiverInit{
		Direction: pion.RTPTransceiverDirectionSendonly,
	}); err != nil {
		t.Fatal(err)
	}
	offer, err := pc.CreateOffer(nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := pc.SetLocalDescription(offer); err != nil {
		t.Fatal(err)
	}
	<-pion.GatheringCompletePromise(pc)
	p := newVideoRecorder()
	v, answer, err := s.OpenVideo(t.Context(), VideoOffer{
		SDP: strings.ReplaceAll(pc.LocalDescription().SDP, "a=setup:actpass", "a=setup:passive"), Tracks: 1,
	}, p)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(answer, "a=setup:active\r\n") {
		t.Errorf("%s", answer)
	}
	if err := pc.SetRemoteDescription(pion.SessionDescription{Type: pion.SDPTypeAnswer, SDP: answer}); err != nil {
		t.Fatalf("%v\n%s", err, answer)
	}
	await(t, "Connected", p.connected)
	received := make(chan *video.Packet, 1000)
	v.Film(0, func(p *video.Packet) { received <- p })
	v.session.consented.Store(0)
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for seq := uint16(1); len(received) == 0; seq++ {
		<-tick.C
		if err := track.WriteRTP(&rtp.Packet{
			Header:  rtp.Header{Version: 2, Marker: true, SequenceNumber: seq, Timestamp: 3000 * uint32(seq)},
			Payload: []byte{0x65, 0x88, 0x84},
		}); err != nil {
			t.Fatal(err)
		}
	}
	if v.session.consented.Load() == 0 {
		t.Error("media didn't renew consent, though FFmpeg never checks its path again")
	}
}

func TestTheFirstCandidateSuitsAProgramThatTriesNoOther(t *testing.T) {
	announced := []netip.AddrPort{netip.MustParseAddrPort("[2001:db8::1]:8443"), netip.MustParseAddrPort("192.0.2.1:8443"), netip.MustParseAddrPort("10.0.0.1:8443")}
	s := startServer(t, Config{Listen: "127.0.0.1:0", Announce: announced})
	for reachedAt, want := range map[string]string{
		"": "2001:db8::1", "2001:db8::7": "2001:db8::1", "10.0.0.1": "10.0.0.1", "::ffff:10.0.0.1": "10.0.0.1", "10.9.9.9": "192.0.2.1", "127.0.0.1": "192.0.2.1",
	} {
		a, _ := netip.ParseAddr(reachedAt) // "" gives the zero value
		if list := s.candidates(a); len(list) != 3 || !strings.Contains(list[0], " "+want+" 8443 ") {
			t.Errorf("from %s: %q", reachedAt, list)
		}
	}
}
