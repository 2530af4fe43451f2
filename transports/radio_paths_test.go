package transports_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/telephone/sipradio"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// keepDoing calls f with each frame until the test ends.
func keepDoing(t *testing.T, f func()) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for range jobs.Every(t.Context(), frameTime) {
			f()
		}
	})
}

// deadPath is a way in which a radio gateway's sound can fail.
type deadPath struct {
	start      func(*testing.T, radio.Deps) transports.Gateway
	fault, why string
	unheard    bool // the radios don't get our speech
}

func deadSIPPath(key sipradio.Keying, fail func(*sipBox)) func(*testing.T, radio.Deps) transports.Gateway {
	return func(t *testing.T, d radio.Deps) transports.Gateway {
		g, box := sipRadio(t, d, key)
		if fail(box); box.rejects.Load() {
			await(t, "the gateway is called again", func() bool { return box.calls.Load() == 2 })
		}
		return g
	}
}

func rejects(b *sipBox) { b.rejects.Store(true) }

var deadPaths = map[string]deadPath{
	"sip by packets/refused": {deadSIPPath(sipradio.ByPackets, rejects), transports.FaultNoAnswer, "refuses", true},
	"sip by level/refused":   {deadSIPPath(sipradio.ByLevel, rejects), transports.FaultNoAnswer, "refuses", true},
	"sip by dtmf/refused":    {deadSIPPath(sipradio.ByDTMF, rejects), transports.FaultNoAnswer, "refuses", true},
	"sip by level/silent":    {deadSIPPath(sipradio.ByLevel, func(*sipBox) {}), transports.FaultNoAnswer, "no sound", false},
	"sip/unreadable": {deadSIPPath(sipradio.ByPackets, func(b *sipBox) { b.garbles.Store(true) }),
		transports.FaultMisconfigured, "can't be played", false},
	"usrp/refused": {func(t *testing.T, d radio.Deps) transports.Gateway {
		if runtime.GOOS != "linux" {
			t.Skip("only Linux reports rejected packets")
		}
		g, bridge := usrpBridge(t, d)
		// A connected socket refuses all other senders, and no other test can take its port meanwhile.
		at := bridge.LocalAddr().(*net.UDPAddr)
		_ = bridge.Close()
		if deaf, err := net.DialUDP("udp", at, at); err == nil {
			t.Cleanup(func() { _ = deaf.Close() })
		}
		return g
	}, transports.FaultNoAnswer, "nothing listens", true},
	"usrp/unreadable": {func(t *testing.T, d radio.Deps) transports.Gateway {
		const muLaw = 6
		g, bridge := usrpBridge(t, d)
		keepDoing(t, func() { _, _ = bridge.Write(usrpPacket(1, muLaw, make([]int16, 80))) })
		return g
	}, transports.FaultMisconfigured, "can't be played", false},
	"analogue/silent": {func(t *testing.T, d radio.Deps) transports.Gateway {
		g, _, play := analogueRadio(t, d)
		go func() { _, _ = io.Copy(io.Discard, play) }() // it ends with the FIFO
		return g
	}, transports.FaultNoAnswer, "no sound", false},
	"analogue/refused": {func(t *testing.T, d radio.Deps) transports.Gateway {
		g, _, _ := analogueRadio(t, d)
		return g
	}, transports.FaultTransmitter, "isn't taken", true},
	"adapter/silent": {adapterThatSays(`{"type":"status","up":false,"why":"the kit is silent"}`),
		transports.FaultNoAnswer, "the kit is silent", true},
	"adapter/unreadable": {adapterThatSays(`{"type":"speech","talkgroup":"9","data":"no samples"}`),
		transports.FaultMisbehaves, "protocol", false},
	"dmr/silent": {silentDMRMaster, transports.FaultNoAnswer, "", true},
}

func silentDMRMaster(t *testing.T, d radio.Deps) transports.Gateway {
	ports, err := peer.FreePorts(1)
	password := filepath.Join(t.TempDir(), "password")
	if err != nil || os.WriteFile(password, []byte("a long password"), 0o600) != nil {
		t.Fatal("no port or no password:", err)
	}
	connector, _ := trunk370.NewConnector(trunk370.Settings{}, "n1", d.Log) // only repeaters can fail it
	system := trunk370.SystemSettings{Name: "dmr", By: "master", ID: 7, Radio: 7, PasswordFile: password,
		Address: fmt.Sprint("127.0.0.1:", ports[0])}
	if err := json.Unmarshal([]byte(`[{"slot":1,"groups":[{"group":10001,"radios":9}]}]`), &system.Slots); err != nil {
		t.Fatal(err)
	}
	g, err := connector.Gateway(system, trunk370.Deps{Radio: d})
	if err != nil {
		t.Fatal(err)
	}
	leaks.New(t).Run(g.Run)
	return g
}

func TestEveryRadioGatewayNamesADeadPathAlsoWhileItTransmits(t *testing.T) {
	var all sync.WaitGroup
	defer all.Wait()
	for name, c := range deadPaths {
		all.Go(func() {
			t.Run(name, func(t *testing.T) {
				group, deps := newGroup(t)
				g := c.start(t, deps)
				isNamed := func() bool { s := g.State(); return s.Fault == c.fault && strings.Contains(s.Why, c.why) }
				await(t, "the fault is named", isNamed)
				talker := startSIPRadio(t, deps)
				for word := range 4 {
					talker.say(word)
				}
				talker.release()
				await(t, "the burst is over", func() bool {
					if !isNamed() {
						t.Fatalf("the fault is gone: %+v", g.State())
					}
					group.mu.Lock()
					defer group.mu.Unlock()
					return group.ended > 0
				})
				if s := g.State().Channels[0]; c.unheard && (s.Sent > 0 || (s.Up && s.Failed == 0)) {
					t.Errorf("%d transmissions count as sent, and %d as failed", s.Sent, s.Failed)
				}
			})
		})
	}
}
