package relay_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// startTerminal starts a site and its field terminal, whose credential says whether they read records.
func startTerminal(t *testing.T, p *pair, cfg relay.Config, readsRecords bool) {
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	t.Cleanup(func() { stop(); running.Wait() })
	sites := []fusion.Site{1, team.Terminal()}
	for i, self := range sites {
		r := &record{site: self, mem: memstate.Memory(), machine: rulebook.Current, changed: make(chan struct{})}
		r.do(t, command.SiteSet, state.Site{Number: self, Name: "站", Realm: "guantong", Incarnation: 1 << 32})
		r.do(t, command.UnitSet, state.Unit{Number: team, Name: "山口", Kind: state.TerminalUnit})
		other := peerOf(t, sites[1-i])
		other.ReadsRecords = readsRecords
		r.do(t, command.PeerSet, other)
		cfg.Self, cfg.Key, cfg.Record, cfg.Box = self, siteKey(self), r, boxKey(t, self)
		p.records[i], p.relays[i] = r, relay.New(cfg)
		running.Go(func() { _ = p.relays[i].Run(ctx, func(context.Context) {}) })
	}
	synctest.Wait()
}

func TestAFieldTerminalsWordsCrossEncryptedInOneOlderShortMessage(t *testing.T) {
	const dispatcher, firstEncrypted = fusion.Number(10101), 0xf8
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		var p pair
		startTerminal(t, &p, relay.Config{Texts: texts}, true)
		p.records[0].do(t, command.UnitSet, state.Unit{Number: dispatcher, Name: "值班员", Kind: state.PersonUnit})
		atSite, atTerminal := newThinPipe(1, team.Terminal(), beidou, func(packet []byte) (lost bool) {
			if packet[0] < firstEncrypted {
				t.Errorf("anybody can read %x", packet)
			}
			return false
		})
		p.relays[0].UpThin(atSite)
		p.relays[1].UpThin(atTerminal)
		for i, x := range []struct {
			at       int
			from, to fusion.Number
			text     string
		}{
			{0, dispatcher, team, "你好"}, // with its sender's name
			{1, team, dispatcher, "【初报】地点330324 事件11B03 坐标28.4515N 120.7221E 失联7 被困35 转移1200 倒塌26 通信中断"},
			{0, dispatcher, team, "收到，救援队已出发，请20分钟后再报"},
			{1, team, dispatcher, "村口的路可以通车了，群众已全部转移"},
		} {
			time.Sleep(30 * time.Minute)
			id := p.records[x.at].do(t, command.MessagePost,
				state.Message{From: x.from, To: []fusion.Number{x.to}, Text: x.text, Precedence: fusion.Priority})
			if time.Sleep(30 * time.Second); i > 0 && p.records[1-x.at].texts(t)[id] != x.text {
				t.Errorf("%s hasn't come with one short message", x.text)
			}
		}
		time.Sleep(time.Hour)
		for _, r := range p.relays {
			if st, err := r.Status(); err != nil || st[0].Waiting != 0 {
				t.Errorf("%+v, %v", st, err)
			}
		}
	})
}

// loneStation is a terminal's link by a modem that could join a radio net. Nobody hears it there.
type loneStation struct{ relay.ThinLink }

func (loneStation) NetPacket() int                                                 { return 100 }
func (loneStation) Hearing() bearer.Hearing                                        { return bearer.Hearing{} }
func (loneStation) SendNet(context.Context, fusion.Precedence, []byte, bool) error { return nil }

func (loneStation) ReceiveNet(ctx context.Context) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestAFieldTerminalKeepsToItsOwnLinkOnShortwave(t *testing.T) {
	texts := new(relay.Texts)
	bubble.Test(t, func(t *testing.T) {
		var p pair
		startTerminal(t, &p, relay.Config{Texts: texts}, true)
		atSite, atTerminal := newThinPipe(1, team.Terminal(), shortwave, nil)
		p.relays[0].UpThin(atSite)
		p.relays[1].UpThin(loneStation{atTerminal})
		id := p.records[1].do(t, command.AlertRaise, state.Alert{Unit: team, Text: "三人被困"})
		time.Sleep(time.Minute)
		if _, there := state.Find(p.records[0], (*state.View).Alert, id); !there {
			t.Error("its SOS hasn't come")
		}
	})
}
