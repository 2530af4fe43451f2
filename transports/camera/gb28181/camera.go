package gb28181

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	cameras "github.com/guantong-net/guantong/transports/camera"
)

// camera is one camera of a device, and a source of the video switch. It implements video.Origin,
// video.Steerer and video.Archive.
type camera struct {
	device *device
	id     ID
	source *video.Source // nil: the switch has no room for it

	mu             sync.Mutex
	item           deviceItem         // its entry in the device's catalogue
	off            bool               // its device reports it as off
	gone           bool               // it is no longer in its device's catalogue
	live           *session           // the latest SIP call for its live pictures
	second         *cameras.Second    // the smaller stream; nil: there is none, or the camera isn't called
	stopSecond     context.CancelFunc // ends second
	presets        []video.Preset
	presetsAskedAt time.Time // when the presets were last requested
	keyRequestedAt time.Time // when a key frame was last requested
	moving         *movement
}

var (
	_ video.Steerer = (*camera)(nil)
	_ video.Archive = (*camera)(nil)
)

// newCamera is called with Server.mu held, so it doesn't add the camera to the switch; publish does.
func newCamera(d *device, id ID) *camera { return &camera{device: d, id: id} }

// update applies the camera's catalogue entry.
func (c *camera) update(it deviceItem) {
	c.mu.Lock()
	it.Name, it.ParentID, it.CivilCode = clipText(it.Name), clipText(it.ParentID), clipText(it.CivilCode)
	if it.Status == "" { // an update contains only what has changed
		it.Status = c.item.Status
	} else {
		c.off = isOff(it.Status)
	}
	it.Name = cmp.Or(it.Name, c.item.Name)
	it.ParentID = cmp.Or(it.ParentID, c.item.ParentID)
	it.CivilCode = cmp.Or(it.CivilCode, c.item.CivilCode)
	it.PTZType = cmp.Or(it.PTZType, c.item.PTZType)
	c.item = it
	c.mu.Unlock()
	c.publish()
}

// setOn records that the camera went on or off.
func (c *camera) setOn(on bool) {
	c.mu.Lock()
	c.off = !on
	c.mu.Unlock()
	c.publish()
}

// fixedBox is the PTZType of a camera that can't move (枪机).
const fixedBox = "3"

// info describes the camera's present state for the switch.
func (c *camera) info() video.Info {
	s := c.device.server
	cameraCfg := s.configured[c.id]
	unit, _ := c.device.unitOf(c.id)
	c.mu.Lock()
	it, off := c.item, c.off
	c.mu.Unlock()
	s.mu.Lock() // never lock this before c.mu
	online := c.device.online
	folder := c.device.path(cmp.Or(it.ParentID, it.CivilCode))
	s.mu.Unlock()
	ptzType := it.PTZType
	if it.Info != nil && it.Info.PTZType != "" {
		ptzType = it.Info.PTZType
	}
	i := video.Info{
		ID: sourceID(c.device.id, c.id), Name: cmp.Or(cameraCfg.Name, it.Name, c.device.cfg.Name, string(c.id)),
		Kind: kindOf(cameraCfg, c.device.cfg), Unit: unit, Place: cmp.Or(cameraCfg.Place, c.device.cfg.Place),
		Groups: slices.Concat(cameraCfg.Watchers, c.device.cfg.Watchers), Folder: folder, Online: online && !off,
		Powers: video.Records, Numbers: slices.Compact([]string{string(c.id), string(c.device.id)}),
	}
	if ptzType != fixedBox && i.Kind != video.Body { // a body camera can't be steered either
		i.Powers |= video.Steers
	}
	if t := s.talkbackOf(c.device.id); t != nil {
		i.Powers |= video.Speaks
	}
	return i
}

// publish updates the camera in the switch if its state has changed.
func (c *camera) publish() {
	i := c.info()
	c.mu.Lock()
	src := c.source
	var err error
	if src == nil && !c.gone { // with the lock held, since a viewer may call Start at once
		c.source, err = c.device.server.deps.Video.Add(i, c)
	}
	c.mu.Unlock()
	if err != nil && fusion.FaultOf(err) != fusion.Conflict { // Conflict: the switch has this source already
		c.device.server.deps.Log.Warn("GB/T 28181: a camera is left out", "id", c.id, "error", err)
	}
	if src == nil {
		return
	}
	was := src.Info()
	i.Codec = was.Codec
	i.Powers |= was.Powers & video.Sounds // known only once the camera is being watched
	if !sameInfo(was, i) {
		src.Change(i)
	}
}

func sameInfo(a, b video.Info) bool {
	groups := slices.Equal(a.Groups, b.Groups)
	a.Groups, b.Groups = nil, nil
	return groups && a.ID == b.ID && a.Name == b.Name && a.Kind == b.Kind && a.Codec == b.Codec &&
		a.Unit == b.Unit && a.Place == b.Place && a.Folder == b.Folder && a.Online == b.Online && a.Powers == b.Powers
}

func (c *camera) remove() {
	c.mu.Lock()
	src := c.source
	c.source, c.gone = nil, true
	c.mu.Unlock()
	if src != nil {
		src.Remove()
	}
}

// goOffline ends the call to a camera whose device is lost.
func (c *camera) goOffline() {
	c.mu.Lock()
	n := c.live
	c.mu.Unlock()
	if n != nil {
		n.end("offline")
	}
	c.publish()
}

// Start implements video.Origin: it calls the camera.
func (c *camera) Start() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.source != nil {
		c.endSecond()
		c.prepareSecond()
		purpose := callPurpose{kind: "Play", onEnded: c.ended}
		if c.second != nil {
			purpose.layer, purpose.onFirstPicture = cameras.LargeLayer, c.noteMainStream
		}
		c.live = c.device.startSession(c.id, c.source, c.live, purpose)
	}
}

// ended tells the viewers that there are no pictures, unless the camera has been called again.
func (c *camera) ended(n *session, why string) {
	c.mu.Lock()
	current, src := c.live == n, c.source
	if current {
		c.endSecond()
	}
	c.mu.Unlock()
	if current && src != nil {
		src.Fail(why)
	}
}

// Stop implements video.Origin: it ends the call.
func (c *camera) Stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.endSecond()
	if c.live != nil {
		c.live.stop()
	}
}

// minKeyRequestEvery is the shortest time between two requests for a key frame.
const minKeyRequestEvery = time.Second

// KeyFrame implements video.Origin (GB/T 28181 §A.2.3.1.8).
func (c *camera) KeyFrame(uint8) {
	now := c.device.server.deps.Now()
	c.mu.Lock()
	skip := now.Sub(c.keyRequestedAt) < minKeyRequestEvery || c.live == nil || !c.live.answered()
	if !skip {
		c.keyRequestedAt = now
	}
	c.mu.Unlock()
	if !skip {
		// Many cameras ignore this; their next regular key frame comes soon.
		c.device.enqueue(func(ctx context.Context) {
			_ = c.device.control(ctx, message{DeviceID: c.id, IFrame: "Send"})
		})
	}
}

func (c *camera) deviceOnline() bool {
	c.device.server.mu.Lock()
	defer c.device.server.mu.Unlock()
	return c.device.online
}

// presetsTTL is how long a list of presets is valid.
const presetsTTL = 30 * time.Second

// Presets implements video.Steerer. It returns the known presets, and asks the camera again if they are old.
func (c *camera) Presets() []video.Preset {
	now := c.device.server.deps.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if now.Sub(c.presetsAskedAt) > presetsTTL {
		c.presetsAskedAt = now
		c.device.enqueue(func(ctx context.Context) {
			c.device.ask(ctx, message{CmdType: "PresetQuery", DeviceID: c.id}, func(m message, err error) bool {
				if err == nil {
					c.storePresets(m)
				}
				return true // no further piece of the answer is awaited
			})
		})
	}
	return slices.Clone(c.presets)
}

func (c *camera) storePresets(m message) {
	var list []video.Preset
	if m.Presets != nil {
		for _, p := range m.Presets.Items[:min(len(m.Presets.Items), maxPreset)] {
			if n, err := strconv.Atoi(strings.TrimSpace(p.PresetID)); err == nil && n > 0 && n <= maxPreset {
				list = append(list, video.Preset{Number: n, Name: clipText(p.PresetName)})
			}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.presets = list
}
