package relay_test

import (
	"bytes"
	"crypto/ed25519"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const team fusion.Number = 10811

// cutTerminal is a site and a field terminal that it has cut out.
type cutTerminal struct {
	pair
	mu    sync.Mutex
	calls map[string]help.Call // by their texts
}

func startCutTerminal(t *testing.T, texts *relay.Texts, readsRecords bool) *cutTerminal {
	p := &cutTerminal{calls: map[string]help.Call{}}
	startTerminal(t, &p.pair, relay.Config{Texts: texts, Help: p.hear}, readsRecords)
	p.records[0].do(t, command.PeerCut, state.PeerKey{Site: team.Terminal()})
	for _, text := range []string{"都撤了吗", "有人落水"} {
		p.records[1].do(t, command.MessagePost, state.Message{From: team, To: []fusion.Number{10000}, Text: text,
			Precedence: fusion.Immediate})
	}
	p.records[1].do(t, command.AlertRaise, state.Alert{Unit: team, Text: "三人被困", Lat: new(28.45), Lon: new(119.48)})
	synctest.Wait()
	return p
}

func peerOf(t *testing.T, s fusion.Site) state.Peer {
	return state.Peer{Site: s, Name: "山口", CA: []byte{1}, Box: boxKey(t, s).PublicKey().Bytes(),
		Key: ed25519.PrivateKey(siteKey(s)).Public().(ed25519.PublicKey)}
}

func (p *cutTerminal) hear(c help.Call) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.MayBeForHelp() {
		p.calls[c.Text] = c
	}
	return c.MayBeForHelp()
}

func (p *cutTerminal) wantOnlyItsCalls(t *testing.T) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	sos, plea := p.calls["三人被困"], p.calls["有人落水"]
	if len(p.calls) != 2 || !sos.Key || sos.Lat == nil || plea.Unit != team || plea.Claims != "野外终端 山口" {
		t.Errorf("the site has heard %+v", p.calls)
	}
	if texts := p.records[0].texts(t); len(texts) != 0 {
		t.Errorf("the record has %v", texts)
	}
}

func TestARevokedTerminalsCallsCrossAThinLinkAndNoLetterGoesBack(t *testing.T) {
	texts := new(relay.Texts)
	for i, profile := range []bearer.Profile{beidou, shortwave, beidou, shortwave} {
		t.Run(profile.Name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				p := startCutTerminal(t, texts, i < 2)
				atSite, atTerminal := newThinPipe(1, team.Terminal(), profile, new(trafficMeter).cross)
				p.relays[0].UpThin(atSite)
				p.relays[1].UpThin(atTerminal)
				time.Sleep(10 * time.Minute)
				p.wantOnlyItsCalls(t)
				if st, err := p.relays[1].Status(); err != nil || st[0].Acked != 0 || st[0].Taken != 0 {
					t.Errorf("the terminal has got something: %+v, %v", st, err)
				}
				again, _ := state.Find(p.records[0], (*state.View).Peer, team.Terminal())
				again.Cut = 0
				p.records[0].do(t, command.PeerSet, again)
				select {
				case <-atSite.Done(): // its device offers it again, as an ordinary link
				case <-time.After(time.Minute):
					t.Error("the site still only listens to a terminal that is enrolled again")
				}
			})
		})
	}
}

func TestOnlyWhatARevokedTerminalHasSignedIsHeard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startCutTerminal(t, nil, true)
		calls, err := p.relays[1].OwedCalls(1)
		if err != nil || len(calls) != 2 {
			t.Fatalf("%d calls, %v", len(calls), err)
		}
		known, _ := state.Find(p.records[0], (*state.View).Peer, team.Terminal())
		other := peerOf(t, 7)
		other.Site, other.Revision = known.Site, known.Revision
		for _, data := range calls {
			p.relays[0].HearRefused(data)
			p.relays[0].HearRefused(data[:len(data)/2])
			p.relays[0].HearRefused(bytes.Repeat([]byte{0x9f}, 100))
		}
		p.wantOnlyItsCalls(t)
		clear(p.calls)
		p.records[0].do(t, command.PeerSet, other) // the unit has a new terminal, with another key
		if p.relays[0].HearRefused(calls[0]); len(p.calls) != 0 {
			t.Errorf("the site has heard %+v", p.calls)
		}
	})
}

func TestAStickOfATerminalWhoseKeyIsUnknownIsHeardAsNobodys(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := startCutTerminal(t, nil, true)
		var stick [][]byte
		if err := p.relays[1].Export(t.Context(), 1, func(b []byte) error { stick = append(stick, b); return nil }); err != nil {
			t.Fatal(err)
		}
		if calls := p.relays[0].HearCarried(team.Terminal()+1, stick); calls != 0 {
			t.Errorf("another terminal's file brings %d of these calls", calls)
		}
		known, _ := state.Find(p.records[0], (*state.View).Peer, team.Terminal())
		other := peerOf(t, 7)
		other.Site, other.Revision = known.Site, known.Revision
		p.records[0].do(t, command.PeerSet, other)
		calls := p.relays[0].HearCarried(team.Terminal(), stick)
		if sos := p.calls["三人被困"]; calls != 2 || !sos.Key || sos.Unit != 0 || sos.Claims != "野外终端 10811" {
			t.Errorf("the site has heard %d calls: %+v", calls, p.calls)
		}
	})
}
