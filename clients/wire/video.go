package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// VideoSource is a camera, a shared screen or a drone.
type VideoSource struct {
	ID     fusion.ID       `json:"id"`
	Name   string          `json:"name"`             // the source's name
	Kind   string          `json:"kind"`             // one of: console, screen, body, drone, mobile, fixed, field, call
	Codec  string          `json:"codec,omitempty"`  // h264, h265, vp8; absent until it has sent
	Unit   fusion.Number   `json:"unit,omitempty"`   // the unit that carries it
	Groups []fusion.Number `json:"groups,omitempty"` // the groups that it belongs to
	Site   fusion.Site     `json:"site,omitempty"`   // the other site that has it
	Place  string          `json:"place,omitempty"`  // administrative division (GB/T 2260)
	// Numbers are its numbers in the system that it comes from. For a GB/T 28181 camera these are its ID and
	// its device's.
	Numbers []string `json:"numbers,omitempty"`
	Folder  string   `json:"folder,omitempty"` // path in its gateway's tree, separated by '/'
	Online  bool     `json:"online"`           // it is connected, and can be asked for pictures
	// Fault is no_stream (nothing comes), only_sound, pictures_stopped (the sound goes on), no_pictures (what comes
	// can't be read), bad_codec, other_codec (not the announced one), no_key_frame, no_idr (it is recorded, but
	// browsers can't show it) or b_frames (it stutters). An offline source keeps it for five minutes.
	Fault  string   `json:"fault,omitempty"`
	Powers []string `json:"powers,omitempty"` // each is one of: steers, records, speaks, sounds, plays
	// SteeredBy is the user who is steering it. Nobody else can for some seconds.
	SteeredBy string `json:"steered_by,omitempty"`
}

// VideoSlot tells a client what a slot shows from now on.
type VideoSlot struct {
	Slot    int       `json:"slot"`               // from 0
	Source  fusion.ID `json:"source"`             // zero: the slot is free
	Step    string    `json:"step,omitempty"`     // one of: moving, slower (some pictures are left out), stills, nothing
	Layer   int       `json:"layer,omitempty"`    // the simulcast layer; 0 is the smallest
	EveryMS int64     `json:"every_ms,omitempty"` // time between stills
	// Why is the reason for the step: way_too_thin, not_yet, no_key_frame or way_lost; or why the source has
	// ended.
	Why string `json:"why,omitempty"`
}

// VideoSteer moves a camera. Speeds are from -1 to 1 (right, up and in are positive), and all 0 stops it.
// Instead it may name a preset.
type VideoSteer struct {
	Pan    float64 `json:"pan,omitempty"`    // -1 (left) to 1 (right)
	Tilt   float64 `json:"tilt,omitempty"`   // -1 (down) to 1 (up)
	Zoom   float64 `json:"zoom,omitempty"`   // -1 (out) to 1 (in)
	Preset int     `json:"preset,omitempty"` // the preset's number
	Do     string  `json:"do,omitempty"`     // what to do with the preset, one of: go, set, forget
}

// VideoPreset is a view that a camera remembers.
type VideoPreset struct {
	Number int    `json:"number"` // the camera's number for it
	Name   string `json:"name"`   // its name
}

// VideoClip is a part of a device's own recordings.
type VideoClip struct {
	Name string       `json:"name"`           // as the device names it
	From state.Millis `json:"from"`           // its beginning
	To   state.Millis `json:"to"`             // its end
	Size int64        `json:"size,omitempty"` // octets, if known
}

// VideoPlay changes a running replay.
type VideoPlay struct {
	Speed float64 `json:"speed"`           // 1: normal; 0: paused
	At    *int64  `json:"at_ms,omitempty"` // offset to seek to, from the clip's beginning; absent: don't seek
}

// VideoReplay is the new source that shows a clip. It ends by itself.
type VideoReplay struct {
	Source fusion.ID `json:"source"` // the new source's ID
}

// VideoRate is what a client's encoder should send.
type VideoRate struct {
	What  string `json:"what"`  // camera, screen
	Layer int    `json:"layer"` // the simulcast layer; 0 is the smallest
	BPS   uint64 `json:"bps"`   // 0: nobody is watching
}

// StreamKeyRequest makes the key of a drone or an encoder.
type StreamKeyRequest struct {
	Name   string          `json:"name"`             // the source's name
	Groups []fusion.Number `json:"groups,omitempty"` // the groups that may watch, besides dispatchers
}

// StreamKeyReply is a new key. Its addresses contain the secret, and are shown only here.
type StreamKeyReply struct {
	Key       state.StreamKey `json:"key"`       // the new key
	Addresses []string        `json:"addresses"` // for RTMP and for RTMPS, as far as the node takes them
}
