package gb28181

import (
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// An independent SIP implementation (SIPp) plays a camera that registers, raises an alarm, sends its
// catalogue, and is called and hung up.
func TestACameraOfSipp(t *testing.T) {
	needs.Programs(t, "sipp")
	t.Parallel()
	x := newSite(t, Config{Secret: password, Devices: []Device{{ID: deviceID, Unit: 10801}}}, 1)
	d, err := gbcamera.StartSipp(t.Context(), t.TempDir(),
		gbcamera.Config{ID: deviceID, Server: x.server.Addr(), Platform: serverID, Password: password})
	if err != nil {
		t.Fatal(err)
	}
	x.waitFor("its alarm", func() bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		return len(x.alarms) == 1 && x.alarms[0].Text == "sipp"
	})
	i := x.waitForSources(1)[0]
	if i.Name != "sipp" {
		t.Errorf("%+v", i)
	}
	_, v := x.watch(i.ID)
	c := x.video.Origin(i.ID).(*camera)
	var call *session
	x.waitFor("it answers", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		call = c.live
		return call != nil && call.answered()
	})
	v.Close()
	x.waitFor("it is hung up", func() bool {
		select {
		case <-call.done:
			return true
		default:
			return false
		}
	})
	if err := d.End(); err != nil {
		t.Error(err)
	}
	if n := x.server.bad.malformed.Load() + x.server.bad.document.Load() + x.server.bad.sdp.Load(); n != 0 {
		t.Errorf("%d messages are not understood", n)
	}
}
