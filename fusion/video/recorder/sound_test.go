package recorder

import (
	"strconv"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// TestSoundIsRecordedWithThePictures records both, and lets ffprobe read a stretch that begins in the middle
// and spans two films.
func TestSoundIsRecordedWithThePictures(t *testing.T) {
	r := open(t, Config{Film: 20 * time.Second})
	cut := cutter{recorder: r, info: video.Info{ID: id, Codec: video.H264}, requestKeyFrame: func() {}, hasMicrophone: true}
	enc, err := codec.NewEncoder(codec.Params{ID: codec.Opus})
	if err != nil {
		t.Fatal(err)
	}
	packet, err := enc.Encode(nil, make([]int16, codec.FrameSamples))
	if err != nil {
		t.Fatal(err)
	}
	list := tenSecondsOfVideo(t, video.H264, "-bf", "0")
	for n := range 400 { // 40 s
		pic := list[n%100]
		pic.Time = uint32(n) * second / 10
		cut.add(pic, began+int64(n)*100)
		for i := range 5 {
			if m := n*5 + i; m%50 != 7 { // one packet a second is lost
				cut.addSound(packet, uint32(1000+m*960), began+int64(m)*20+int64(m%3))
			}
		}
	}
	cut.endFilm()
	for _, q := range []struct{ from, to, seconds float64 }{{0, 1000, 40}, {15, 25, 12}} {
		clip, err := r.Open(id, at(q.from), at(q.to))
		if err != nil {
			t.Fatal(err)
		}
		p := probeClip(t, clip)
		if len(p.Streams) != 2 || p.Streams[1].Codec != "opus" {
			t.Fatalf("the clip has %+v, want a second track in Opus", p)
		}
		heard, _ := strconv.Atoi(p.Streams[1].Frames)
		length, _ := strconv.ParseFloat(p.Format.Duration, 64)
		// 49 of each second's 50 packets were recorded.
		if want := q.seconds * 49; float64(heard) < want-60 || float64(heard) > want+10 ||
			length < q.seconds-0.3 || length > q.seconds+0.3 || p.frames() != int(q.seconds*10) {
			t.Errorf("from %g: %d packets of sound, %d pictures in %g s", q.from, heard, p.frames(), length)
		}
	}
}
