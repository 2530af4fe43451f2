package gb28181

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
)

// Recorders that register once and then send only signs of life stay online while these arrive, also after a
// silence and after a restart of the gateway.
func TestASignOfLifeOfAKnownDeviceIsARegistration(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Secret: password}, 1)
	d := x.registered(gbcamera.Config{Name: "坝顶"})
	x.waitForSources(1)
	x.server.mu.Lock()
	known := x.server.devices[deviceID]
	x.server.mu.Unlock()
	known.goOffline("it was silent")
	x.waitForSources(0)
	if err := d.Alive(t.Context()); err != nil {
		t.Error(err)
	}
	x.waitForSources(1)

	// After a restart, a saved registration counts only if it still matches.
	x.server.mu.Lock()
	saved := maps.Clone(x.server.visits)
	x.server.mu.Unlock()
	for name, c := range map[string]struct {
		secret string
		id     string
		spoil  func(*Visit)
		known  bool
	}{
		"the same device":             {password, deviceID, func(*Visit) {}, true},
		"another one":                 {password, deviceID[:19] + "2", func(*Visit) {}, false},
		"the password is another one": {"new", deviceID, func(*Visit) {}, false},
		"it was somewhere else":       {password, deviceID, func(v *Visit) { v.From = netip.MustParseAddr("192.0.2.1") }, false},
		"it was there long ago":       {password, deviceID, func(v *Visit) { v.At = v.At.Add(-visitLife) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newSite(t, Config{Secret: c.secret}, 1)
			v := saved[deviceID]
			c.spoil(&v)
			y.server.mu.Lock()
			y.server.visits[deviceID] = v
			y.server.mu.Unlock()
			if err := y.device(gbcamera.Config{ID: c.id, Name: "坝顶"}).Alive(t.Context()); (err == nil) != c.known {
				t.Errorf("its sign of life: %v", err)
			}
			if c.known {
				y.waitForSources(1)
			}
		})
	}
}

// A platform with thousands of cameras sends its catalogue long after the time limit.
func TestALateCatalogueIsTaken(t *testing.T) {
	t.Parallel()
	x := newSite(t, Config{Secret: password}, 1)
	const platform = "34020000002000000009"
	x.registered(gbcamera.Config{ID: platform, Name: "镇", Quirks: gbcamera.Quirks{Refuses: "Catalog"}})
	x.waitForSources(1) // the platform itself, while it names no other camera
	x.server.mu.Lock()
	d := x.server.devices[platform]
	x.server.mu.Unlock()
	piece := func(root, event string, ids ...ID) message {
		m := message{XMLName: element(root), CmdType: "Catalog", DeviceID: platform, SN: "old", SumNum: "3", Devices: &deviceList{}}
		for _, id := range ids {
			m.Devices.Items = append(m.Devices.Items, deviceItem{DeviceID: id, Name: "井口", Status: "ON", Event: event})
		}
		return m
	}
	const one, two, three = "34020000001310000001", "34020000001310000002", "34020000001310000003"
	d.handleDocument(piece("Response", "", one, two), false)
	x.waitForSources(3)
	d.handleDocument(piece("Response", "", three), false)
	for _, i := range x.waitForSources(3) {
		if i.Name != "井口" {
			t.Errorf("%+v", i)
		}
	}
	d.handleDocument(piece("Response", "OFF", one), true) // a notification, though it calls itself a Response
	x.waitForSources(2)
}

// Some devices never answer questions that they don't know. The request for the catalogue must not wait
// behind those.
func TestTheCatalogueIsAskedForFirst(t *testing.T) {
	s := idleServer(t)
	d := s.devices[deviceID]
	d.tasks.running = true // keeps the tasks waiting
	d.queryAll()
	if len(d.tasks.list) == 0 {
		t.Fatal("nothing is asked for")
	}
	d.tasks.list[0](t.Context()) // without sockets it returns at once
	if d.catalogueAskedAt.IsZero() {
		t.Error("something else is asked for first")
	}
}

// A TCP peer may open its port only after our ACK.
func TestMediaWaitForThePortOfThePeer(t *testing.T) {
	const at = "127.0.0.88:0"
	free, err := net.Listen("tcp", at)
	if err != nil {
		t.Fatal(err)
	}
	peer := netip.MustParseAddrPort(free.Addr().String())
	if err := free.Close(); err != nil {
		t.Fatal(err)
	}
	l := &rtpConn{media: TCPActive, connected: make(chan struct{})}
	defer l.close()
	var dialling sync.WaitGroup
	defer dialling.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	dialling.Go(func() {
		if err := l.setPeer(ctx, peer); err != nil {
			t.Error(err)
		}
	})
	open, err := net.Listen("tcp", peer.String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = open.Close() }()
	select {
	case <-l.connected:
	case <-ctx.Done():
		t.Error("there is no connection")
	}
}
