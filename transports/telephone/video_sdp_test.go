package telephone

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

const (
	plainSpeech = "m=audio 4000 RTP/AVP 8\r\n"
	videoKey    = "a=crypto:7 AES_CM_128_HMAC_SHA1_80 inline:MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5\r\n"
	h264Line    = "m=video 4002 RTP/AVP 97\r\na=rtpmap:97 H264/90000\r\n"
	h264Secure  = "m=video 4002 RTP/SAVP 97\r\na=rtpmap:97 H264/90000\r\n" + videoKey
)

func TestTheVideoLineThatIsChosen(t *testing.T) {
	const agreed, refused, insecure = switchboard.VideoWaiting, switchboard.VideoRefused, switchboard.VideoInsecure
	for name, x := range map[string]struct {
		lines            string
		secureSound, tls bool
		want             switchboard.VideoState
		index            int
		pt               uint8
	}{
		"without parameters": {lines: h264Line, want: agreed, index: 1, pt: 97},
		"only VP8":           {lines: "m=video 4002 RTP/AVP 96\r\na=rtpmap:96 VP8/90000\r\n", want: refused},
		"switched off":       {lines: strings.Replace(h264Line, "4002", "0", 1), want: refused},
		"a bad port":         {lines: strings.Replace(h264Line, "4002", "70000", 1), want: refused},
		"interleaved":        {lines: h264Line + "a=fmtp:97 packetization-mode=2\r\n", want: refused},
		"scalable":           {lines: h264Line + "a=fmtp:97 profile-level-id=53001f\r\n", want: refused},
		"slides first":       {lines: h264Line + "a=content:slides\r\n" + h264Line + "a=content:main\r\n", want: agreed, index: 2, pt: 97},
		"fragments before the profile": {lines: "m=video 4002 RTP/AVPF 34 97 98 99\r\n" +
			"a=rtpmap:97 H264/90000\r\na=fmtp:97 profile-level-id=64001f\r\n" +
			"a=rtpmap:98 H264/90000\r\na=fmtp:98 profile-level-id=42e01f; packetization-mode=1\r\n" +
			"a=rtpmap:99 h264/90000\r\na=fmtp:99 Profile-Level-Id=4D001F;packetization-mode=1\r\n", want: agreed, index: 1, pt: 99},
		"plain beside encrypted sound": {lines: h264Line, secureSound: true, tls: true, want: insecure},
		"keys without TLS":             {lines: h264Secure, want: insecure},
		"SRTP without a key":           {lines: strings.TrimSuffix(h264Secure, videoKey), secureSound: true, tls: true, want: insecure},
		"with and without SRTP":        {lines: h264Line + h264Secure, secureSound: true, tls: true, want: agreed, index: 2, pt: 97},
	} {
		d, err := parseSDP([]byte(sdpHead + plainSpeech + x.lines))
		if err != nil {
			t.Errorf("%s: the video has failed the call: %v", name, err)
			continue
		}
		line, state := chooseVideo(d.video, x.secureSound, x.tls)
		if state != x.want || (state == agreed && (line.index != x.index || line.best().pt != x.pt)) {
			t.Errorf("%s: %s with %+v", name, state, line)
		}
	}
}

func TestAFormatKnowsWhatItDecodes(t *testing.T) {
	baseline31, high31, high40 := []byte{0x67, 66, 0xc0, 31}, []byte{0x67, 100, 0, 31}, []byte{0x67, 100, 0, 40}
	for _, x := range []struct {
		parameters string
		sps        []byte
		want       bool
	}{
		{"profile-level-id=42e01f;packetization-mode=1", baseline31, true},
		{"profile-level-id=42801F", baseline31, true},
		{"profile-level-id=42e01f;packetization-mode=1", high31, false},
		{"profile-level-id=64001f;packetization-mode=1", baseline31, true},
		{"profile-level-id=64001f;packetization-mode=1", high40, false},
		{"profile-level-id=64001f;packetization-mode=1;max-fs=8192", high40, true},
	} {
		f, _ := section{attributes: []string{"fmtp:97 " + x.parameters}}.h264(97)
		if f.decodes(x.sps) != x.want {
			t.Errorf("%s decodes %x: %v", x.parameters, x.sps, !x.want)
		}
	}
}

func TestThePeersBitRateIsRead(t *testing.T) {
	for lines, want := range map[string]uint64{
		h264Line:                  0,
		h264Line + "b=AS:512\r\n": 512_000,
		h264Line + "b=TIAS:384000\r\nb=AS:512\r\n":    384_000,
		h264Line + "b=AS:99999999999999999999999\r\n": 1000 * (1<<32 - 1),
	} {
		if d, err := parseSDP([]byte(sdpHead + plainSpeech + lines)); err != nil || d.video[0].bps != want {
			t.Errorf("%q: %+v, %v", lines, d.video, err)
		}
	}
}

func FuzzVideoPayloads(f *testing.F) {
	f.Add([]byte{24, 0, 2, 9, 0x10, 0, 4, 0x67, 66, 0xc0, 31})
	f.Add([]byte{0x81, 206, 0, 2, 0, 0, 0, 1, 0, 0, 0, 2})
	f.Fuzz(func(t *testing.T, b []byte) {
		if sps, ok := spsIn(b); ok && sps[0]&0x1f != 7 {
			t.Errorf("%x is no parameter set", sps)
		}
		if _, ok := parseRTCP(b); ok {
			hasKeyRequest(b)
		}
	})
}
