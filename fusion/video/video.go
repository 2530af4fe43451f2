package video

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Codec is a video codec.
type Codec uint8

// The codecs. Every viewer can show H.264. The others pass if both ends support them.
const (
	H264 Codec = 1 + iota // RFC 6184, packetization-mode 1
	H265                  // RFC 7798
	VP8                   // RFC 7741
)

func (c Codec) String() string {
	switch c {
	case H264:
		return "h264"
	case H265:
		return "h265"
	case VP8:
		return "vp8"
	}
	return ""
}

// ClockRate is the RTP clock of every video codec, in Hz.
const ClockRate = 90_000

// MaxLayers is how many sizes of its pictures a source can send at the same time.
const MaxLayers = 3

// MaxPayload is the largest payload of a packet, in octets.
const MaxPayload = 1400

// Packet is one RTP packet of a source on its way through a node. It and its Payload belong to the caller and
// are valid only during the call.
type Packet struct {
	Layer   uint8  // 0: the smallest pictures
	Marker  bool   // last packet of a picture
	Seq     uint16 // in the layer's own numbering, where a gap is a loss
	Time    uint32 // in units of ClockRate; the same for all packets of a picture
	Payload []byte // as the codec's RFC defines it, at most MaxPayload octets
	Codec   Codec  // the source's codec when the packet came; Source.Push sets it
}

// Info describes a source to viewers. It is small and is copied.
type Info struct {
	ID     fusion.ID
	Name   string          // to show
	Kind   Kind            // what it is
	Codec  Codec           // 0: not known before the source starts
	Unit   fusion.Number   // the unit that the camera belongs to; 0: none
	Groups []fusion.Number // talk groups whose members may watch it; empty: only dispatchers
	Site   fusion.Site     // the source's site if it is another one; 0: this one
	Place  string          // administrative division (GB/T 2260), or empty
	// Its numbers in the system that it comes from; for GB/T 28181 the camera's ID, then its device's.
	Numbers   []string
	Folder    string // its place in the gateway's tree, with '/' between the parts
	Online    bool   // it can be started
	Powers    Power  // what it can do besides showing pictures
	SteeredBy string // the user who steers it now, or empty
	Flaw      Flaw   // what is wrong with its pictures; the switch finds that out, unless the source is Borrowed
	// Talks are the calls and groups that a Call has been in, by which its recording is found. They stay at this node.
	Talks []fusion.Talk `json:",omitempty"`
	// Passing says that this site only passes the source on. Switch.List and Switch.Source leave it out.
	Passing bool
}

// Kind is the kind of a source, by which the console groups them.
type Kind string

// The kinds.
const (
	Console Kind = "console" // 席位摄像头: a dispatcher's camera
	Screen  Kind = "screen"  // 共享屏幕: a shared screen
	Body    Kind = "body"    // 执法记录仪: a body camera
	Drone   Kind = "drone"   // 无人机
	Mobile  Kind = "mobile"  // 布控球: a camera set up for an event
	Fixed   Kind = "fixed"   // 固定摄像头
	Field   Kind = "field"   // 野外终端: a field terminal's camera
	Call    Kind = "call"    // 视频通话: the far end of a video call, such as a conference system
)

// CameraKinds returns the kinds of sources that are devices rather than consoles.
func CameraKinds() []Kind { return []Kind{Fixed, Mobile, Body, Drone, Field} }

// CameraID derives the ID of a site's source from its name, so it never changes.
func CameraID(site fusion.Site, name string) fusion.ID {
	sum := sha256.Sum256(fmt.Appendf(nil, "guantong camera\x00%d\x00%s", site, name))
	return fusion.ID(sum[:len(fusion.ID{})])
}

// Power is a set of abilities. Some need an Origin with further methods.
type Power uint8

// The powers.
const (
	Steers  Power = 1 << iota // pan, tilt, zoom and presets: the Origin is a Steerer
	Records                   // it has recordings of its own: the Origin is an Archive
	// It has a loudspeaker and a microphone, with which it takes part in talk groups.
	Speaks
	Sounds // viewers can hear it (View.Listen)
	Plays  // it is a recording being played: the Origin is a Player
	Roams  // it is a phone's camera, which has the kind Console like that of any page
)

// Origin is the gateway's side of a source. Its methods are called one at a time and must not block.
type Origin interface {
	// Start is called for the first viewer and asks for packets. An origin that can't start calls
	// Source.Fail.
	Start()
	// Stop is called some seconds after the last viewer has left.
	Stop()
	// KeyFrame requests a key frame of a layer. An origin that can't make one on request ignores it.
	KeyFrame(layer uint8)
	// Rate sets the highest rate of a layer in bit/s; 0 means that nobody watches it. An origin that can't
	// change its rate ignores it.
	Rate(layer uint8, bps uint64)
}

// Versatile is an Origin that can change its codec.
type Versatile interface {
	Origin
	// Recode is called when a viewer can't show the codec. It reports whether the source will switch to one
	// that all can show. It must not block or call the switch.
	Recode() bool
}

// Borrowed is an Origin whose pictures come from another switch. A real source with the same ID replaces it.
type Borrowed interface {
	Origin
	// Most tells the other switch the largest layer that somebody here wants, since it sends only one.
	Most(layer uint8)
	// Still asks the other switch for one current picture if its stream isn't moving.
	Still()
}

// Brought is an Origin that pushes its pictures all the time, even without viewers. Its last key frame is
// always kept, so that a new viewer needn't wait for the next one.
type Brought interface {
	Origin
	Brought()
}

// Timed is an Origin that makes key frames only in its own rhythm, so that KeyFrame has no effect.
type Timed interface {
	Origin
	Timed()
}

// Steerer is an Origin that can be steered. Source.Steer and Source.Presets call it, in turn with its other
// methods.
type Steerer interface {
	// Steer moves the camera until the next call, goes to a preset, or changes one. It doesn't wait for the
	// camera: the callback gets the result later. A lasting movement is repeated every second.
	Steer(s Steer, callback func(error))
	// Presets returns the positions that the camera has stored.
	Presets() []Preset
}

// Steer is one command to a camera: speeds from −1 to 1, where right, up and in are positive and all 0 means
// stop, or a preset.
type Steer struct {
	Pan, Tilt, Zoom float64
	Preset          int           // from 1; 0: no preset
	Do              PresetAction  // what to do with the preset
	By              string        // the user or platform that steers
	Lasts           time.Duration // how long a movement lasts without a repetition; 0: LetGo
}

// PresetAction is what to do with a preset.
type PresetAction uint8

// The actions.
const (
	GoTo PresetAction = iota
	Set
	Forget
)

// Preset is a position that a camera has stored.
type Preset struct {
	Number int
	Name   string
}

// Archive is an Origin whose device has recordings of its own. Source.Recordings and Source.Replay call it,
// in turn with its other methods.
type Archive interface {
	// Recordings lists the recordings of a period in order. It may take seconds. It calls the callback
	// exactly once, also after an error.
	Recordings(from, to time.Time, callback func([]Clip, error))
	// Replay makes a source that plays a clip. It is in the switch when the callback runs, and is removed at
	// the end of the clip or without viewers.
	Replay(c Clip, callback func(fusion.ID, error))
}

// Player is an Origin that plays a recording. Archive.Replay makes it.
type Player interface {
	// Play continues at a speed: 1 is normal, 0 pauses. at is the position from the beginning of the clip; a
	// negative one means the present position. It doesn't wait for the device.
	Play(speed float64, at time.Duration) error
}

// Clip is a part of a device's own recording.
type Clip struct {
	Name     string
	From, To time.Time
	Octets   int64 // 0: unknown
	Fetch    bool  // play it as fast as the device can, to be stored instead of watched
}

// Sink is a viewer, or a neighbour on behalf of all its viewers. Begin and End are never called at the same
// time. They must not block or call the switch. A Sink must be comparable, so use a pointer.
type Sink interface {
	// Outlet returns what sends for this sink. Sinks with the same Outlet are served in one call.
	Outlet() Outlet
	// Begin announces the source with its present abilities. The handle is passed with each packet. ok is
	// false if the sink can't take the source.
	Begin(info Info) (handle int, ok bool)
	// Show tells which step of the ladder the viewer gets from now on.
	Show(handle int, now Shown)
	// End says that no more packets come, and why, in snake_case.
	End(handle int, reason string)
}

// Choosy is a Sink that can't show every codec. It is asked before Begin. If the codec becomes known only
// with the first picture, it is asked again then, and its view may end as codec_not_taken.
type Choosy interface {
	Sink
	// Takes must not block or call the switch.
	Takes(c Codec) bool
}

// Target is one viewer that gets a packet, with the numbers that this viewer sees.
type Target struct {
	Sink   Sink
	Handle int
	Seq    uint16
	Time   uint32
}

// Outlet sends packets. One call serves all its viewers, so that it can batch its system calls.
type Outlet interface {
	// Deliver sends one packet to every target now, with each target's own numbers. It must not keep its
	// arguments, allocate, block on anything but the socket, or call this package.
	Deliver(p *Packet, to []Target)
}
