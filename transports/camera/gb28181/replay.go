package gb28181

import (
	"context"
	"crypto/rand"
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// maxClips is how many recordings a list may have.
const maxClips = 10_000

// Recordings implements video.Archive (GB/T 28181 §9.7).
func (c *camera) Recordings(from, to time.Time, callback func([]video.Clip, error)) {
	var mu sync.Mutex // pieces may arrive at the same time
	var list []video.Clip
	received, done := 0, false
	queued := c.device.enqueue(func(ctx context.Context) {
		q := message{CmdType: "RecordInfo", DeviceID: c.id, StartTime: from.In(fusion.Beijing()).Format(timeLayout),
			EndTime: to.In(fusion.Beijing()).Format(timeLayout), Secrecy: "0", Type: "all"}
		c.device.ask(ctx, q, func(m message, err error) bool {
			mu.Lock()
			defer mu.Unlock()
			if done {
				return true
			}
			if err == nil && m.Records != nil {
				received += len(m.Records.Items)
				list = appendClips(list, m.Records.Items)
			}
			total, totalErr := strconv.Atoi(m.SumNum)
			complete := totalErr != nil || received >= total // without a total, one piece is the whole list
			done = err != nil || complete || len(list) >= maxClips
			if done {
				if len(list) > 0 {
					err = nil // an incomplete list is better than none
				}
				callback(list, err)
			}
			return done
		})
	})
	if !queued {
		callback(nil, fusion.E(fusion.CutOff, "source_offline", ""))
	}
}

func appendClips(list []video.Clip, items []recordItem) []video.Clip {
	for _, it := range items {
		from, fromOK := parseTime(it.StartTime)
		to, toOK := parseTime(it.EndTime)
		if !fromOK || !toOK || !to.After(from) || len(list) >= maxClips {
			continue
		}
		size, _ := parseNumber(it.FileSize)
		list = append(list, video.Clip{Name: clipText(strings.TrimSpace(it.Name)), From: from, To: to,
			Octets: int64(max(0, min(size, 1<<50)))})
	}
	return list
}

// fetchSpeed is the speed of a download, as a multiple of real time (GB/T 28181 §9.9). Most devices can do
// it, and networks can carry it.
const fetchSpeed = 4

// firstViewerTimeout is how long a replay waits for its first viewer.
const firstViewerTimeout = time.Minute

// replay is a recording being played, as a source of its own. It implements video.Origin and video.Player.
type replay struct {
	camera *camera
	clip   video.Clip

	mu     sync.Mutex
	source *video.Source
	call   *session
	speed  float64
	seq    int
	idle   *time.Timer
}

var _ video.Player = (*replay)(nil)

// Replay implements video.Archive (GB/T 28181 §9.8).
func (c *camera) Replay(clip video.Clip, callback func(fusion.ID, error)) {
	if !c.deviceOnline() {
		callback(fusion.ID{}, fusion.E(fusion.CutOff, "source_offline", ""))
		return
	}
	if !clip.To.After(clip.From) {
		callback(fusion.ID{}, fusion.E(fusion.BadRequest, "clip_bad", "it ends before it begins"))
		return
	}
	r := &replay{camera: c, clip: clip, speed: 1}
	i := c.info()
	i.ID, i.Powers = newID(), video.Plays
	i.Name = fmt.Sprintf("%s %s", i.Name, clip.From.In(fusion.Beijing()).Format("01-02 15:04"))
	src, err := c.device.server.deps.Video.Add(i, r)
	if err != nil {
		callback(fusion.ID{}, err)
		return
	}
	r.mu.Lock()
	r.source = src
	r.idle = time.AfterFunc(firstViewerTimeout, src.Remove)
	r.mu.Unlock()
	callback(i.ID, nil)
}

func newID() (id fusion.ID) {
	_, _ = rand.Read(id[:]) // never fails
	return id
}

// Start implements video.Origin.
func (r *replay) Start() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.idle.Stop()
	kind, speed := "Playback", 0
	if r.clip.Fetch {
		kind, speed = "Download", fetchSpeed
	}
	r.call = r.camera.device.startSession(r.camera.id, r.source, r.call, callPurpose{
		kind: kind, speed: speed, from: r.clip.From, to: r.clip.To,
		onEnded: func(_ *session, why string) { r.source.RemoveFor(why) },
		paused: func() bool {
			r.mu.Lock()
			defer r.mu.Unlock()
			return r.speed == 0
		},
	})
}

// Stop implements video.Origin. Without viewers the replay is over.
func (r *replay) Stop() {
	r.mu.Lock()
	if r.call != nil {
		r.call.stop()
	}
	src := r.source
	r.mu.Unlock()
	src.Remove()
}

// KeyFrame implements video.Origin. It does nothing: a recording has its key frames where they were recorded.
func (r *replay) KeyFrame(uint8) {}

// Rate implements video.Origin.
func (r *replay) Rate(uint8, uint64) {}

// Play implements video.Player with MANSRTSP (GB/T 28181 annex B). The first line says RTSP/1.0, as in the
// examples of 2016 and in devices. A speed of 0 pauses, and a negative at continues without seeking.
func (r *replay) Play(speed float64, at time.Duration) error {
	if math.IsNaN(speed) || speed < 0 || speed > 32 {
		return fusion.E(fusion.BadRequest, "speed_bad", "%g is not 0 to 32", speed)
	}
	if r.clip.Fetch {
		return fusion.E(fusion.BadRequest, "camera_cannot", "what is fetched comes as it comes")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.call == nil || !r.call.answered() {
		return fusion.E(fusion.CutOff, "replay_not_begun", "")
	}
	r.seq++
	text := fmt.Sprintf("PAUSE RTSP/1.0\r\nCSeq: %d\r\nPauseTime: now\r\n\r\n", r.seq)
	if speed > 0 {
		text = fmt.Sprintf("PLAY RTSP/1.0\r\nCSeq: %d\r\nScale: %.6f\r\n", r.seq, speed)
		switch {
		case at >= 0:
			text += fmt.Sprintf("Range: npt=%d-\r\n", int(at.Seconds()))
		case r.speed == 0: // resume after a pause
			text += "Range: npt=now-\r\n"
		}
		text += "\r\n"
	}
	r.speed = speed
	d := r.call.dialog.Load()
	r.camera.device.enqueue(func(ctx context.Context) {
		if _, err := d.do(ctx, sip.INFO, contentPlay, []byte(text)); err != nil {
			r.camera.device.server.deps.Log.Warn("GB/T 28181: a recorder does not obey", "id", r.camera.id,
				"error", err)
		}
	})
	return nil
}

// recordingOver is the NotifyType of a MediaStatus that reports the end of a recording (GB/T 28181 §A.2.5.4).
const recordingOver = "121"

// endReplayOf ends the replay whose call a recorder's report belongs to. It returns false if there is none.
func (s *Server) endReplayOf(req *sip.Request) bool {
	d := s.dialogOf(req)
	if d == nil || d.onReplayEnd == nil {
		return false
	}
	d.onReplayEnd()
	return true
}

// endReplays ends all replays of a camera. Some recorders report the end outside the call, and name only the
// camera.
func (d *device) endReplays(camera ID) {
	d.server.mu.Lock()
	var ended []*dialog
	for _, x := range d.server.dialogs {
		// A replay from this device, of the named camera; the device's own ID stands for all its cameras.
		if x.hop.to.Addr() == d.addr.Addr() && x.onReplayEnd != nil && (x.remote.User == string(camera) || camera == d.id) {
			ended = append(ended, x)
		}
	}
	d.server.mu.Unlock()
	for _, x := range ended {
		x.onReplayEnd()
	}
}
