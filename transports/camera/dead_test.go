package camera_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
)

// deadPaths are the ways in which a connected sender gives nothing to show. send stands in for picture n.
var deadPaths = []struct {
	name, fault, why string
	send             func(t *testing.T, far sender, n, at int)
}{
	{"silence", transports.FaultNoStream, "nothing comes", func(*testing.T, sender, int, int) {}},
	{"noise", transports.FaultNoPictures, "what it sends cannot be read", func(_ *testing.T, far sender, _, at int) { far.noise(at) }},
	{"random units", transports.FaultNoPictures, "what it sends", func(_ *testing.T, far sender, n, at int) {
		random := rand.NewChaCha8([32]byte{byte(n), byte(n >> 8)})
		for range 10 {
			unit := make([]byte, 60)
			_, _ = random.Read(unit)
			if unit[0]&0x1f < 24 { // the doors' senders refuse the types of RTP
				far.pictures(at, join([][]byte{unit}))
			}
		}
	}},
	{"only sound", transports.FaultOnlySound, "it sends only sound", func(_ *testing.T, far sender, _, at int) { far.sound(at) }},
	{"no key frame", transports.FaultNoKeyFrame, "it sends, but no key frame", func(t *testing.T, far sender, n, at int) {
		f := filmOf(t, video.H264, withIDR)
		far.pictures(at, join(f.sets, f.pictures[1+n%(gop-1)]))
	}},
	{"the other codec", transports.FaultOtherCodec, "it announces one codec", func(t *testing.T, far sender, n, at int) {
		for _, slice := range filmOf(t, video.H265, withIDR).pictures[1+n%(gop-1)] {
			far.pictures(at, join([][]byte{slice}))
		}
	}},
	{"no IDR picture", transports.FaultNoIDR, "it sends no IDR", func(t *testing.T, far sender, n, at int) {
		sendWhole(far, filmOf(t, video.H264, withIntra), n%filmSize, at)
	}},
}

// TestEveryDeadPathIsNamedAtEveryDoor lets a path be dead from the start, work, and die again.
func TestEveryDeadPathIsNamedAtEveryDoor(t *testing.T) {
	good := filmOf(t, video.H264, withIDR)
	filmOf(t, video.H264, withIntra)
	filmOf(t, video.H265, withIDR)
	for _, d := range doors {
		for _, path := range deadPaths {
			t.Run(d.name+"/"+path.name, func(t *testing.T) {
				t.Parallel()
				s := newSite(t)
				gw, far := d.open(s, video.H264)
				source, _ := s.watch(video.H264)
				at := 0
				until := func(fault, why string, step time.Duration, send func(n int)) {
					t.Helper()
					n := 0
					s.await(fault+": "+why, func() bool {
						send(n)
						n, at = n+1, at+pictureMS
						s.pass(step)
						st := gw.State()
						shown := st.Fault == fault && strings.HasPrefix(st.Why, why)
						if isShared := st.Kind != "rtsp" && st.Kind != "srt"; isShared {
							shown = st.Up && st.Fault == "" // other senders may work at that port
						}
						return shown && s.fault() == fault && source.Info().Flaw.String() == fault
					})
				}
				for round := range 2 {
					fault, why := path.fault, path.why
					if fault == transports.FaultOnlySound && round > 0 {
						fault, why = transports.FaultPicturesStopped, "its pictures have stopped"
					}
					until(fault, why, 200*time.Millisecond, func(n int) { path.send(t, far, n, at) })
					if path.fault != transports.FaultNoIDR && source.Works() {
						t.Error("the source counts as working")
					}
					until("", "", 0, func(n int) { sendWhole(far, good, n%filmSize, at) })
					if !source.Works() || !gw.State().Up {
						t.Errorf("it works again, but is %+v", gw.State())
					}
				}
			})
		}
	}
}
