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

// catalogue is the state of a device's list of cameras and folders, which arrives in several messages
// (pieces). Each gives the total number of entries in SumNum. Cameras appear as soon as they are listed.
// Unlisted ones are removed once the catalogue is complete.
type catalogue struct {
	listedCameras map[ID]bool
	received      int // entries so far
	extra         int // entries beyond the limit of one device, Config.Cameras
}

// maxDepth limits the depth of folders. Deeper levels and loops are cut off.
const maxDepth = 8

// askCatalogue asks a device for its catalogue.
func (d *device) askCatalogue(ctx context.Context) {
	c := &catalogue{listedCameras: make(map[ID]bool)}
	d.server.mu.Lock()
	d.catalogueAskedAt = d.server.deps.Now()
	d.server.mu.Unlock()
	d.ask(ctx, message{CmdType: "Catalog", DeviceID: d.id}, func(m message, err error) bool {
		if err != nil { // the query has failed or timed out
			d.server.mu.Lock()
			d.lateCatalogue = c    // addLateEntries may still complete it
			received := c.received // a piece may be arriving at this moment
			d.server.mu.Unlock()
			const complete = false
			d.finishCatalogue(c, complete)
			d.server.deps.Log.Info("GB/T 28181: a catalogue is not whole", "id", d.id, "entries", received, "error", err)
			return true // ends the query
		}
		return d.addEntries(c, m)
	})
}

// addLateEntries takes entries that arrive after the time limit. Platforms with thousands of cameras
// take minutes.
func (d *device) addLateEntries(m message) {
	d.server.mu.Lock()
	c := d.lateCatalogue
	if c == nil {
		c = &catalogue{listedCameras: make(map[ID]bool)}
		m.SumNum = "" // no catalogue is pending, so these entries must not count as a whole one
	}
	d.server.mu.Unlock()
	if m.SumNum == "" { // without a total it is unknown when the catalogue is complete
		for _, it := range m.items() {
			d.addEntry(c, it)
		}
		return
	}
	d.addEntries(c, m)
}

// addEntries takes some entries and reports whether the catalogue is complete.
func (d *device) addEntries(c *catalogue, m message) bool {
	for _, it := range m.items() {
		d.addEntry(c, it)
	}
	d.server.mu.Lock()
	c.received += len(m.items())
	total, err := strconv.Atoi(m.SumNum)
	complete := err != nil || c.received >= total // without a total, one piece is the whole list
	d.server.mu.Unlock()
	if complete {
		d.finishCatalogue(c, complete)
	}
	return complete
}

func (m *message) items() []deviceItem {
	if m.Devices == nil {
		return nil
	}
	return m.Devices.Items
}

// addEntry adds one entry of a catalogue.
func (d *device) addEntry(c *catalogue, entry deviceItem) {
	full := func() bool { return len(d.cameras)+len(d.folders)+len(d.alarmBoxes) >= d.server.cfg.Cameras }
	d.server.mu.Lock()
	switch {
	case entry.DeviceID == d.id && !entry.DeviceID.isCamera(): // the recorder or platform lists itself
	case entry.DeviceID.isFolder():
		if _, exists := d.folders[entry.DeviceID]; exists || !full() {
			// Without a parent, a folder belongs under its administrative division (CivilCode).
			d.folders[entry.DeviceID] = folder{clipText(entry.Name), clipText(cmp.Or(entry.ParentID, entry.CivilCode))}
		} else {
			c.extra++
			d.server.bad.catalogue.Add(1)
		}
	case entry.DeviceID.isCamera():
		if d.cameras[entry.DeviceID] == nil && full() {
			c.extra++
			d.server.bad.catalogue.Add(1)
			break
		}
		c.listedCameras[entry.DeviceID] = true
		cam := d.cameraLocked(entry.DeviceID) // under the lock, since several pieces may arrive at the same time
		d.server.mu.Unlock()
		cam.update(entry)
		return
	case entry.DeviceID.Valid() && !full(): // other entries are alarm inputs and outputs
		if d.alarmBoxes == nil {
			d.alarmBoxes = make(map[ID]bool)
		}
		d.alarmBoxes[entry.DeviceID] = true
	}
	d.server.mu.Unlock()
}

// clipText limits the length of a device's text.
func clipText(s string) string {
	const maxOctets = 128
	if len(s) > maxOctets {
		s = s[:maxOctets]
	}
	return strings.ToValidUTF8(s, "")
}

// camera finds or makes a camera of a device.
func (d *device) camera(id ID) *camera {
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	return d.cameraLocked(id)
}

// cameraLocked is like camera, with Server.mu held.
func (d *device) cameraLocked(id ID) *camera {
	c := d.cameras[id]
	if c == nil {
		c = newCamera(d, id)
		d.cameras[id] = c
	}
	return c
}

// finishCatalogue applies a catalogue after its last piece or a timeout. Only a whole one removes the cameras
// that it doesn't list. If a device lists no camera, the device itself is one.
func (d *device) finishCatalogue(c *catalogue, complete bool) {
	d.server.mu.Lock()
	hadSeparateCameras := len(d.cameras) > 0 && d.cameras[d.id] == nil
	deviceIsCamera := len(c.listedCameras) == 0 && !hadSeparateCameras
	if complete {
		d.lateCatalogue = nil
	}
	d.server.mu.Unlock()
	if deviceIsCamera {
		d.camera(d.id).update(deviceItem{DeviceID: d.id, Name: d.cfg.Name, Status: "ON"})
	}
	var gone []*camera
	d.server.mu.Lock()
	if complete {
		for id, cam := range d.cameras {
			isDeviceItself := deviceIsCamera && id == d.id
			if !c.listedCameras[id] && !isDeviceItself {
				gone = append(gone, cam)
				delete(d.cameras, id)
			}
		}
	}
	d.server.mu.Unlock()
	for _, cam := range gone {
		cam.remove()
	}
	d.eachCamera(func(c *camera) { c.publish() }) // their folders are known now
	d.refreshSubscriptions()                      // these depend on whether a unit carries one of the cameras
	if t := d.server.talkbackOf(d.id); t != nil {
		t.requestCall() // asks the device to open its call for speech
	}
}

// handleCatalogueChange applies a device's notification of changes (GB/T 28181-2022 §A.2.5.6).
func (d *device) handleCatalogueChange(m message) {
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
		default: // ADD or UPDATE
			d.addEntry(&catalogue{listedCameras: make(map[ID]bool)}, it)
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
	name := cmp.Or(d.cfg.Name, clipText(strings.TrimSpace(d.info.DeviceName)), string(d.id))
	return strings.Join(append([]string{strings.ReplaceAll(name, "/", "-")}, parts...), "/")
}

// kindOf returns the kind of a camera.
func kindOf(cameraCfg, deviceCfg Device) video.Kind {
	switch kind := cmp.Or(cameraCfg.Kind, deviceCfg.Kind); {
	case kind != "":
		return kind
	case cameraCfg.Unit != 0 || deviceCfg.Unit != 0: // somebody carries it
		return video.Body
	}
	return video.Fixed
}
