package api

import (
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/recorder"
)

// cameraRoutes serves what sources can do besides sending pictures.
type cameraRoutes struct {
	base
	forwarder  *forwarder
	cameras    *calls.Cameras
	recordings Recordings
}

func (s *cameraRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /video/sources/{id}/steer", handler: withReader(s.steer),
				right: identity.Steer, limit: 1 << 10,
				summary: "Steer a camera: move it at some speeds until the next command, or use a preset. Only one " +
					"user steers at a time."},
			{pattern: "GET /video/sources/{id}/presets", handler: s.forwarder.atSource(answer(s.listPresets)),
				right:   identity.Steer,
				summary: "A camera's presets."},
			{pattern: "GET /video/sources/{id}/recordings", handler: s.forwarder.atSource(answer(s.listClips)),
				right: identity.ReplayAll, query: "from to",
				summary: "The recordings on a camera's own device."},
			{pattern: "POST /video/sources/{id}/replay", handler: s.forwarder.atSource(withReader(s.replayClip)),
				right: identity.ReplayAll, limit: 4 << 10,
				summary: "Replay a device's own recording as a new source."},
			{pattern: "POST /video/sources/{id}/download", handler: s.forwarder.atSource(withReader(s.downloadClip)),
				right: identity.ReplayAll, limit: 4 << 10,
				summary: "Copy a device's own recording to the site, and protect it from deletion by age. The reply " +
					"is the first part that the site lacks. It can be played while it is copied."},
			{pattern: "POST /video/sources/{id}/play", handler: s.forwarder.atSource(withReader(s.play)),
				right: identity.ReplayAll, limit: 1 << 10,
				summary: "Pause a replay of a device's own recording, change its speed, or seek in it."},
		},
	}
}

// maxPreset is the highest number of a camera preset (GB/T 28181 §A.3.4).
const maxPreset = 255

// maxSpan is the longest time for which a device is asked for its recordings at once.
const maxSpan = 31 * 24 * time.Hour

// camera finds the source that a path names, if the caller may watch it.
func (s *cameraRoutes) camera(r *http.Request) (*video.Source, error) {
	id, err := pathID(r, "id")
	if err != nil {
		return nil, err
	}
	vis, err := s.viewer.Now(actorOf(r))
	if err != nil {
		return nil, err
	}
	return s.cameras.Source(vis, id)
}

// steer moves a camera. The audit log has who took control and which presets changed, not every movement.
func (s *cameraRoutes) steer(r *http.Request, read bodyReader[wire.VideoSteer]) (empty, error) {
	src, err := s.camera(r)
	if err != nil {
		return empty{}, err
	}
	var q wire.VideoSteer
	if err := read(&q); err != nil {
		return empty{}, err
	}
	c := actorOf(r)
	cmd, err := commandOf(q)
	if err != nil {
		return empty{}, err
	}
	cmd.By = c.User.Name
	began, err := src.Steer(cmd)
	if err != nil {
		return empty{}, err
	}
	name := src.Info().Name
	if began {
		s.audit.RightUsed(c, identity.Steer, name)
	}
	if cmd.Preset != 0 && cmd.Do != video.GoTo {
		s.audit.Action(c, "preset", name, q.Do)
	}
	return empty{}, nil
}

func commandOf(q wire.VideoSteer) (video.Steer, error) {
	cmd := video.Steer{Pan: q.Pan, Tilt: q.Tilt, Zoom: q.Zoom, Preset: q.Preset}
	for _, v := range []float64{q.Pan, q.Tilt, q.Zoom} {
		if v < -1 || v > 1 {
			return cmd, bad("bad_speed", "speeds are from -1 to 1")
		}
	}
	moves := q.Pan != 0 || q.Tilt != 0 || q.Zoom != 0
	outOfRange := q.Preset < 0 || q.Preset > maxPreset
	presetAndSpeeds := q.Preset != 0 && moves
	lacksPreset := q.Preset == 0 && q.Do != ""
	if outOfRange || presetAndSpeeds || lacksPreset {
		return cmd, bad("bad_preset", "a command has speeds, or a preset from 1 to %d", maxPreset)
	}
	switch q.Do {
	case "", "go":
		cmd.Do = video.GoTo
	case "set":
		cmd.Do = video.Set
	case "forget":
		cmd.Do = video.Forget
	default:
		return cmd, bad("bad_preset", "do is go, set or forget")
	}
	return cmd, nil
}

func (s *cameraRoutes) listPresets(r *http.Request) (page[wire.VideoPreset], error) {
	src, err := s.camera(r)
	if err != nil {
		return page[wire.VideoPreset]{}, err
	}
	all, err := src.Presets()
	if err != nil {
		return page[wire.VideoPreset]{}, err
	}
	list := make([]wire.VideoPreset, len(all))
	for i, p := range all {
		list[i] = wire.VideoPreset{Number: p.Number, Name: p.Name}
	}
	return pageOf(list), nil
}

// listClips lists what the device itself has recorded.
func (s *cameraRoutes) listClips(r *http.Request) (page[wire.VideoClip], error) {
	src, err := s.camera(r)
	if err != nil {
		return page[wire.VideoClip]{}, err
	}
	q := query{r: r}
	from, to := timeOf(q.millis("from")), timeOf(q.millis("to"))
	if q.err != nil {
		return page[wire.VideoClip]{}, q.err
	}
	if !from.Before(to) || to.Sub(from) > maxSpan {
		return page[wire.VideoClip]{}, bad("bad_query",
			"from and to are a time of up to %d days", int(maxSpan/(24*time.Hour)))
	}
	all, err := src.Recordings(r.Context(), from, to)
	if err != nil {
		return page[wire.VideoClip]{}, err
	}
	list := make([]wire.VideoClip, len(all))
	for i, c := range all {
		list[i] = wire.VideoClip{Name: c.Name, From: msOf(c.From), To: msOf(c.To), Size: c.Octets}
	}
	return pageOf(list), nil
}

// clip reads which recording of a device the request names.
func (s *cameraRoutes) clip(
	r *http.Request, read bodyReader[wire.VideoClip],
) (src *video.Source, clip video.Clip, err error) {
	if src, err = s.camera(r); err != nil {
		return nil, clip, err
	}
	var q wire.VideoClip
	if err := read(&q); err != nil {
		return nil, clip, err
	}
	clip = video.Clip{Name: q.Name, From: timeOf(q.From), To: timeOf(q.To), Octets: q.Size}
	if !clip.From.Before(clip.To) || clip.Octets < 0 {
		return nil, clip, bad("bad_query", "from is before to")
	}
	return src, clip, nil
}

// downloadClip copies a device's recording into this node's recordings, so that it is played, kept and
// exported like them.
func (s *cameraRoutes) downloadClip(r *http.Request, read bodyReader[wire.VideoClip]) (wire.VideoClip, error) {
	src, clip, err := s.clip(r, read)
	if err != nil {
		return wire.VideoClip{}, err
	}
	if clip.To.Sub(clip.From) > recorder.MaxClip {
		return wire.VideoClip{}, bad("bad_query", "a clip has %d hours at the most", int(recorder.MaxClip.Hours()))
	}
	if clip, err = s.recordings.Fetch(r.Context(), src, clip); err != nil {
		return wire.VideoClip{}, err
	}
	s.audit.Action(actorOf(r), "download", src.Info().Name, clip.From.UTC().Format(time.RFC3339))
	return wire.VideoClip{Name: clip.Name, From: msOf(clip.From), To: msOf(clip.To)}, nil
}

// replayClip makes a new source that shows a device's recording.
func (s *cameraRoutes) replayClip(r *http.Request, read bodyReader[wire.VideoClip]) (wire.VideoReplay, error) {
	src, clip, err := s.clip(r, read)
	if err != nil {
		return wire.VideoReplay{}, err
	}
	id, err := src.Replay(r.Context(), clip)
	if err != nil {
		return wire.VideoReplay{}, err
	}
	s.audit.Action(actorOf(r), "replay", src.Info().Name, clip.From.UTC().Format(time.RFC3339))
	return wire.VideoReplay{Source: id}, nil
}

// play pauses a replay, or changes its speed or time.
func (s *cameraRoutes) play(r *http.Request, read bodyReader[wire.VideoPlay]) (empty, error) {
	src, err := s.camera(r)
	if err != nil {
		return empty{}, err
	}
	var q wire.VideoPlay
	if err := read(&q); err != nil {
		return empty{}, err
	}
	const noSeek = -1
	at := time.Duration(noSeek)
	if q.At != nil {
		if *q.At < 0 || *q.At > maxSpan.Milliseconds() {
			return empty{}, bad("bad_query", "at_ms is from the beginning of the clip")
		}
		at = time.Duration(*q.At) * time.Millisecond
	}
	return empty{}, src.Play(q.Speed, at)
}

func timeOf(ms state.Millis) time.Time { return time.UnixMilli(int64(ms)) }
