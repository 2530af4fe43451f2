package telephone

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/check/watching"
	"github.com/guantong-net/guantong/testbed/peer"
)

// baresip gets its own picture back, so one decoded picture proves both directions.
func TestBaresipVideoWithSRTP(t *testing.T) {
	needs.Programs(t, "ffmpeg")
	camera := filepath.Join(t.TempDir(), "camera.mp4")
	if out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-nostdin", "-f", "lavfi", "-i",
		"testsrc2=size=176x144:rate=15", "-t", "60", "-pix_fmt", "yuv420p", "-preset", "ultrafast", camera).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, incoming := range map[string]bool{"it calls": true, "it is called": false} {
		t.Run(name, func(t *testing.T) {
			r := newVideoRig(t, Config{TLS: "127.0.0.1:0", TLSConfig: selfSigned(t)}, livePlan)
			p := phone(t, peer.Phone{User: "1001", Password: "pw-1001", Server: r.server.Addr("tls").String(), Transport: "tls",
				SRTP: true, Source: toneFile(t, "8000"), AnswerMode: "auto", Video: "H264", Camera: camera})
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			var err error
			if incoming {
				err = p.Dial(ctx, "2000")
			} else {
				_, err = r.server.Dial(ctx, switchboard.Target{Unit: 11001, From: "1000", Video: true})
			}
			if err != nil {
				t.Fatal(err)
			}
			r.board.wait("the seat", r.board.has("seated"))
			line, plan := r.board.seats[0].leg.(*call), livePlan
			plan.Show = line.id
			line.PlanVideo(plan)
			seen := filepath.Join(t.TempDir(), "seen.png")
			watching.Await(t, "a picture at baresip", func() bool {
				if err := p.Snapshot(seen); err != nil {
					t.Fatal(err)
				}
				time.Sleep(200 * time.Millisecond) // its console echoes slowly
				_, err := os.Stat(seen)
				return err == nil
			})
			sound, picture := line.media.session(), line.video.opened().media.session()
			if picture.in == nil || picture.out == nil || string(picture.out.key) == string(sound.out.key) {
				t.Error("the video has no SRTP keys of its own")
			}
		})
	}
}
