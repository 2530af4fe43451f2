package onesite

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// gbLiarMemory is how much memory a hundred devices and a catalogue of a million cameras may cost the server,
// in MB.
const gbLiarMemory = 150.0

// gbQuirks are cameras with one fault each, and the name under which the server counts it.
var gbQuirks = []struct {
	name, id, offered string // offered is its ID at the higher platform
	quirk             gbcamera.Quirks
	counted           string // a key of the gateway's fault counters (Bad); empty: not counted
	pictures          bool   // the camera can be watched despite its fault
}{
	{"错码", "33032400001320000071", "33032400001310000171", gbcamera.Quirks{WrongSSRC: true}, "ssrc_wrong", true},
	{"无图表", "33032400001320000072", "33032400001310000172", gbcamera.Quirks{NoMap: true}, "", true},
	{"空诺", "33032400001320000073", "33032400001310000173", gbcamera.Quirks{Promises: true}, "pictures_missing", false},
}

// watchLive has the higher platform watch a camera live over UDP, and save the stream in a file.
func (g *gbCameras) watchLive(ctx context.Context, id, file string) (*gbcamera.View, error) {
	const overUDP = ""
	return g.city.Watch(ctx, id, overUDP, file, time.Time{}, time.Time{})
}

// offeredQuirks returns the configuration that offers gbQuirks and sipp's camera to the higher platform.
func offeredQuirks() (list string) {
	for _, q := range gbQuirks {
		list += fmt.Sprintf(", {source: %s1号, id: %q}", q.name, q.offered)
	}
	return list + fmt.Sprintf(", {source: sipp, id: %q}", gbSippSeen)
}

// quirks has the higher platform watch each camera of gbQuirks.
func (g *gbCameras) quirks(ctx context.Context, c *cameraDrill) error {
	for _, q := range gbQuirks {
		x, err := g.startDevice(c, gbcamera.Config{ID: q.id, Name: q.name, Quirks: q.quirk})
		if err != nil {
			return err
		}
		if err := x.Register(ctx, time.Hour); err != nil {
			return err
		}
		file := filepath.Join(c.dir, q.id+".ps")
		v, err := g.watchSoon(ctx, q.offered, file)
		if err != nil {
			return err
		}
		const enough = 2 * gbcamera.FrameRate
		harness.Await(ctx, func() bool { _, n, _ := v.Seen(); return n >= enough || v.Over() })
		_, frames, _ := v.Seen()
		ended := v.Over()
		if err := v.Hang(ctx); err != nil {
			return err
		}
		st, err := c.gateway(ctx, "gb28181")
		if err != nil {
			return err
		}
		got := fmt.Sprintf("%d pictures, ended %t, counted %d", frames, ended, st.Bad[q.counted])
		counted := q.counted == "" || st.Bad[q.counted] > 0
		if q.pictures {
			found, bad := picturesIn(ctx, file)
			c.drill.Check(fmt.Sprintf("a camera with %+v", q.quirk), "seen all the same",
				fmt.Sprintf("%s, %d whole %s", got, found, bad),
				counted && frames >= enough && found >= frames-1 && bad == "")
		} else {
			c.drill.Check(fmt.Sprintf("a camera with %+v", q.quirk), "no pictures, and the call ends", got,
				counted && frames == 0 && ended)
		}
	}
	return nil
}

// watchSoon watches a camera that has just registered. It retries, since the camera is offered only when its
// catalogue has arrived.
func (g *gbCameras) watchSoon(ctx context.Context, id, file string) (v *gbcamera.View, err error) {
	harness.Await(ctx, func() bool {
		v, err = g.watchLive(ctx, id, file)
		return !errors.Is(err, gbcamera.ErrRefused)
	})
	return v, err
}

// sipp adds a camera whose SIP comes from sipp, not from our own code.
func (g *gbCameras) sipp(ctx context.Context, c *cameraDrill) error {
	before, err := c.gateway(ctx, "gb28181")
	if err != nil {
		return err
	}
	x, err := gbcamera.StartSipp(ctx, c.dir, gbcamera.Config{ID: gbSipp, Server: g.listen, Platform: gbOurs, Password: gbSecret})
	if err != nil {
		c.drill.Check("sipp registers, is alive and raises an alarm", "as its scenario says", err.Error(), false)
		return nil
	}
	v, err := g.watchSoon(ctx, gbSippSeen, filepath.Join(c.dir, "sipp.ps"))
	if err != nil {
		return err
	}
	harness.Await(ctx, v.Over) // it sends no pictures
	hangUpErr := errors.Join(v.Hang(ctx), x.End())
	after, err := c.gateway(ctx, "gb28181")
	if err != nil {
		return err
	}
	// sipp's camera belongs to no unit, so its alarm is only counted.
	alarms := after.Bad["alarms_of_nobody"] - before.Bad["alarms_of_nobody"]
	c.drill.Check("sipp registers, raises an alarm, says what it has, is called and hung up", "as its scenarios say",
		fmt.Sprintf("%d alarms, %v", alarms, hangUpErr), hangUpErr == nil && alarms == 1)
	return nil
}

// liars has devices make false claims while another camera is watched and a hundred more register.
func (g *gbCameras) liars(ctx context.Context, c *cameraDrill) error {
	v, err := g.watchLive(ctx, gbOffered, filepath.Join(c.dir, "beside.ps"))
	if err != nil {
		return err
	}
	impostor, err := g.startDevice(c, gbcamera.Config{ID: gbRecorder, Password: "guess"})
	if err != nil {
		return err
	}
	registerErr := impostor.Register(ctx, time.Hour)
	c.drill.Check("a device that claims to be another one", "refused", fmt.Sprint(registerErr),
		errors.Is(registerErr, gbcamera.ErrRefused))
	before, err := c.server.Usage()
	if err != nil {
		return err
	}
	const million = 1_000_000
	// The liar announces a million cameras, and reports a location in the name of the body camera.
	liar, err := g.startDevice(c, gbcamera.Config{ID: "33032400001180000066", Name: "说谎", Quirks: gbcamera.Quirks{Claims: million, Charset: true}})
	if err != nil {
		return err
	}
	began := time.Now()
	if err := errors.Join(liar.Register(ctx, time.Hour), liar.Locate(ctx, gbBody, 0.5, 0.5), g.registerMany(ctx, c)); err != nil {
		return err
	}
	// Wait until the liar has sent its whole catalogue, or for 25 s.
	for liar.Claimed.Load() < million && time.Since(began) < 25*time.Second &&
		harness.Pause(ctx, 100*time.Millisecond) == nil {
	}
	liar.Close() // it would continue for minutes and disturb later measurements
	after, err := c.server.Usage()
	if err != nil {
		return err
	}
	st, err := c.gateway(ctx, "gb28181")
	if err != nil {
		return err
	}
	c.drill.Check("a catalogue of a million cameras", "cut off", fmt.Sprintf("%d came, %v", liar.Claimed.Load(), st.Bad),
		st.Bad["catalogue_cut_off"] > 0)
	c.drill.Figure("gb28181_claimed", float64(liar.Claimed.Load()))
	c.drill.Figure("gb28181_memory_mb", float64(after.RSS)/(1<<20))
	c.drill.AtMost("gb28181_liar_memory_mb", float64(after.RSS-before.RSS)/(1<<20), gbLiarMemory)
	fixes, err := harness.FirstPage[state.Fix](ctx, c.admin, "/fixes")
	if err != nil {
		return err
	}
	// The body camera's unit must still be where locateAndAlarm put it, not where the liar said.
	stayed := len(fixes) == 1 && fixes[0].Unit == harness.Local(871) && fixes[0].Lat == 27.9987
	c.drill.Check("a device that says where somebody else is", "not believed, and counted",
		fmt.Sprintf("%+v, counted %d", fixes, st.Bad["claim_of_another"]), stayed && st.Bad["claim_of_another"] > 0)
	_, frames, lost := v.Seen()
	want := int(time.Since(began).Seconds()*gbcamera.FrameRate) * 9 / 10
	c.drill.Check("who watches another camera meanwhile", fmt.Sprintf("%d pictures or more, nothing lost", want),
		fmt.Sprintf("%d pictures, %d packets lost", frames, lost), frames >= want && lost == 0)
	return v.Hang(ctx)
}

// registerMany has a hundred devices register at once.
func (g *gbCameras) registerMany(ctx context.Context, c *cameraDrill) error {
	var all sync.WaitGroup
	var failed atomic.Int64
	list := make([]*gbcamera.Device, gbBulkDevices)
	for i := range list {
		var err error
		if list[i], err = g.startDevice(c, gbcamera.Config{ID: fmt.Sprintf("3303240000132%07d", 1000+i), Name: "井口", TCP: i%2 == 0}); err != nil {
			return err
		}
	}
	began := time.Now()
	for _, x := range list {
		all.Go(func() {
			if x.Register(ctx, time.Hour) != nil {
				failed.Add(1)
			}
		})
	}
	all.Wait()
	took := time.Since(began)
	want := fmt.Sprint(gbBulkDevices + 3) // with the body camera, the recorder and the liar
	shown, ok := harness.Await(ctx, func() bool { return strings.HasPrefix(g.fact(ctx, c, "devices"), want+"/") })
	c.drill.Check("a hundred devices register at once", "all",
		fmt.Sprintf("%d failed, devices %s", failed.Load(), g.fact(ctx, c, "devices")), ok && failed.Load() == 0)
	c.drill.Figure("gb28181_register_100_ms", float64(took.Milliseconds()))
	c.drill.Say("all are shown %v later", shown.Round(time.Millisecond))
	g.devices = append(g.devices, list[0], list[1]) // one by TCP and one by UDP are later asked for the server's errors
	return nil
}
