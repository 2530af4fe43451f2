package gb28181

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// folder is a catalogue entry that contains others.
type folder struct{ name, parent string }

// catalogue is the state of a catalogue that is arriving. Cameras appear as soon as they are named. Those
// that are missing are removed once the catalogue is complete.
type catalogue struct {
	named    map[ID]bool
	received int
	extra    int // entries beyond the limit
}

// maxDepth limits the depth of folders. Deeper levels and loops are cut off.
const maxDepth = 8

// askCatalogue asks a device for its catalogue.
func (d *device) askCatalogue(ctx context.Context) {
	c := &catalogue{named: make(map[ID]bool)}
	d.server.mu.Lock()
	d.catalogueAskedAt = d.server.deps.Now()
	d.server.mu.Unlock()
	d.ask(ctx, message{CmdType: "Catalog", DeviceID: d.id}, func(m message, err error) bool {
		if err != nil {
			d.server.mu.Lock()
			d.late = c
			came := c.received // a piece may be arriving at this moment
			d.server.mu.Unlock()
			d.complete(c, false)
			d.server.deps.Log.Info("GB/T 28181: a catalogue is not whole", "id", d.id, "entries", came, "error", err)
			return true
		}
		return d.addEntries(c, m)
	})
}

// takeLate takes entries that arrive after the time limit. Platforms with thousands of cameras take minutes.
func (d *device) takeLate(m message) {
	d.server.mu.Lock()
	c := d.late
	if c == nil {
		c = &catalogue{named: make(map[ID]bool)}
		m.SumNum = ""
	}
	d.server.mu.Unlock()
	if m.SumNum == "" { // without a total it is unknown when the catalogue is complete
		for _, it := range m.items() {
			d.entry(c, it)
		}
		return
	}
	d.addEntries(c, m)
}

// addEntries takes some entries and reports whether the catalogue is complete.
func (d *device) addEntries(c *catalogue, m message) bool {
	for _, it := range m.items() {
		d.entry(c, it)
	}
	d.server.mu.Lock()
	c.received += len(m.items())
	total, err := strconv.Atoi(m.SumNum)
	whole := err != nil || c.received >= total
	d.server.mu.Unlock()
	if whole {
		d.complete(c, true)
	}
	return whole
}

func (m *message) items() []deviceItem {
	if m.Devices == nil {
		return nil
	}
	return m.Devices.Items
}

// entry adds one entry of a catalogue.
func (d *device) entry(c *catalogue, it deviceItem) {
	full := func() bool { return len(d.cameras)+len(d.folders)+len(d.boxes) >= d.server.cfg.Cameras }
	d.server.mu.Lock()
	switch {
	case it.DeviceID == d.id && !it.DeviceID.camera():
	case it.DeviceID.folder():
		if _, there := d.folders[it.DeviceID]; there || !full() {
			d.folders[it.DeviceID] = folder{clip(it.Name), clip(cmp.Or(it.ParentID, it.CivilCode))}
		} else {
			c.extra++
			d.server.bad.catalogue.Add(1)
		}
	case it.DeviceID.camera():
		if d.cameras[it.DeviceID] == nil && full() {
			c.extra++
			d.server.bad.catalogue.Add(1)
			break
		}
		c.named[it.DeviceID] = true
		cam := d.find(it.DeviceID) // under the lock, since several pieces may arrive at the same time
		d.server.mu.Unlock()
		cam.describe(it)
		return
	case it.DeviceID.Valid() && !full():
		if d.boxes == nil {
			d.boxes = make(map[ID]bool)
		}
		d.boxes[it.DeviceID] = true
	}
	d.server.mu.Unlock()
}

// clip limits the length of a device's text.
func clip(s string) string {
	const most = 128
	if len(s) > most {
		s = s[:most]
	}
	return strings.ToValidUTF8(s, "")
}

// camera finds or makes a camera of a device.
func (d *device) camera(id ID) *camera {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	return d.find(id)
}

// find is like camera, with Server.mu held.
func (d *device) find(id ID) *camera {
	c := d.cameras[id]
	if c == nil {
		c = newCamera(d, id)
		d.cameras[id] = c
	}
	return c
}

// complete ends a catalogue. If a device names no camera, the device itself is one.
func (d *device) complete(c *catalogue, whole bool) {
	d.server.mu.Lock()
	itself := len(c.named) == 0 && (len(d.cameras) == 0 || d.cameras[d.id] != nil)
	if whole {
		d.late = nil
	}
	d.server.mu.Unlock()
	if itself {
		d.camera(d.id).describe(deviceItem{DeviceID: d.id, Name: d.cfg.Name, Status: "ON"})
	}
	var gone []*camera
	d.server.mu.Lock()
	if whole {
		for id, cam := range d.cameras {
			if !c.named[id] && !(itself && id == d.id) {
				gone = append(gone, cam)
				delete(d.cameras, id)
			}
		}
	}
	d.server.mu.Unlock()
	for _, cam := range gone {
		cam.remove()
	}
	d.each(func(c *camera) { c.publish() }) // their folders are known now
	d.refresh()                             // it may now be known which units carry them
	if t := d.server.talkOf(d.id); t != nil {
		t.wake()
	}
}

// changed takes a device's own report about changes of its catalogue (GB/T 28181-2022 §A.2.5.6).
func (d *device) changed(m message) {
	for _, it := range m.items() {
		switch event := strings.ToUpper(strings.TrimSpace(it.Event)); event {
		case "DEL":
			d.server.mu.Lock()
			c := d.cameras[it.DeviceID]
			delete(d.cameras, it.DeviceID)
			d.server.mu.Unlock()
			if c != nil {
				c.remove()
			}
		case "ON", "ONLINE", "OFF", "OFFLINE", "VLOST", "DEFECT":
			d.server.mu.Lock()
			c := d.cameras[it.DeviceID]
			d.server.mu.Unlock()
			if c != nil {
				c.setOn(!isOff(event))
			}
		default:
			d.entry(&catalogue{named: make(map[ID]bool)}, it)
		}
	}
}

// sourceID derives a camera's ID in the switch, so that it is the same after a restart and at every node.
func sourceID(device, camera ID) fusion.ID {
	sum := sha256.Sum256(fmt.Appendf(nil, "gb28181 source/1\x00%s\x00%s", device, camera))
	return fusion.ID(sum[:16])
}

// path returns a camera's place in the tree: its device, then the folders of the catalogue. Called with
// Server.mu held.
func (d *device) path(parent string) string {
	var parts []string
	for range maxDepth {
		id := parent[strings.LastIndexByte(parent, '/')+1:] // in "platform/folder" the last part counts
		f, ok := d.folders[ID(id)]
		if !ok || ID(id) == d.id || f.parent == parent {
			break
		}
		parts = append([]string{strings.ReplaceAll(f.name, "/", "-")}, parts...)
		parent = f.parent
	}
	name := cmp.Or(d.cfg.Name, clip(strings.TrimSpace(d.info.DeviceName)), string(d.id))
	return strings.Join(append([]string{strings.ReplaceAll(name, "/", "-")}, parts...), "/")
}

// kindOf returns the kind of a camera.
func kindOf(own, dev Device) video.Kind {
	switch kind := cmp.Or(own.Kind, dev.Kind); {
	case kind != "":
		return kind
	case own.Unit != 0 || dev.Unit != 0:
		return video.Body
	}
	return video.Fixed
}
