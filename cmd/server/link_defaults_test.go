package server

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/internet"
)

// smallestLink has the keys that a link between the sites 1 and 2 can't do without.
type smallestLink struct {
	at    [2]string
	route string // by which site 2 dials site 1, if the keys don't say it
}

// smallestLinks has one for each bearer.
var smallestLinks = map[string]func(*testing.T) smallestLink{
	internet.Name: func(*testing.T) (l smallestLink) { return l },
	"vsat": func(t *testing.T) smallestLink {
		const modem = "vsat: {listen: %q}"
		first := freeAddress(t, "udp")
		return smallestLink{[2]string{fmt.Sprintf(modem, first), fmt.Sprintf(modem, freeAddress(t, "udp"))}, "vsat://" + first}
	},
	"tcpcl": func(t *testing.T) smallestLink {
		address := freeAddress(t, "tcp")
		return smallestLink{at: [2]string{
			fmt.Sprintf("bundles: {tcpcl: %q, peers: [{name: b, by: tcpcl, site: 2, from: [127.0.0.1/32]}]}", address),
			fmt.Sprintf("bundles: {peers: [{name: a, by: tcpcl, site: 1, address: %q}]}", address)}}
	},
	"udpcl": func(t *testing.T) (l smallestLink) {
		addresses := [2]string{freeAddress(t, "udp"), freeAddress(t, "udp")}
		for i := range l.at {
			l.at[i] = fmt.Sprintf("bundles: {udpcl: %q, peers: [{name: other, by: udpcl, address: %q, clear: true, "+
				"node: ipn:%d.0, carries: [%[3]d]}]}", addresses[i], addresses[1-i], 2-i)
		}
		return l
	},
	"satphone": func(t *testing.T) (l smallestLink) {
		sky, numbers := peer.NewATNetwork(1, 0, 10*time.Millisecond), [2]string{"17400000001", "17400000002"}
		for i := range l.at {
			modem := peer.NewATModem(peer.ATQuirks{})
			sky.Join(numbers[i], modem)
			port, err := modem.ServePTY(t.Context())
			noError(t, err)
			l.at[i] = fmt.Sprintf("satphones: [{name: sat, port: %s, peers: [{site: %d, number: %q}]}]",
				port, 2-i, numbers[1-i])
		}
		return l
	},
	"gap": func(t *testing.T) smallestLink {
		const diode = "gap: {out: %s, in: %s, sites: [%d]}"
		down, up := t.TempDir(), t.TempDir()
		return smallestLink{at: [2]string{fmt.Sprintf(diode, down, up, 2), fmt.Sprintf(diode, up, down, 1)}}
	},
	"beidou": func(t *testing.T) (l smallestLink) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		for i := range l.at {
			card := peer.BeidouCard{Number: uint32(242281 + i), Generation: 2, Period: time.Second, Level: 3, Bits: 628}
			port, err := sky.Terminal(card).ServePTY(t.Context())
			noError(t, err)
			l.at[i] = fmt.Sprintf("beidou: [{name: bd, port: %s, peers: [{site: %d, card: %d}]}]", port, 2-i, 242282-i)
		}
		return l
	},
	"shortwave": func(t *testing.T) (l smallestLink) {
		air := hf.NewChannel(hf.ChannelConfig{Stations: 2})
		t.Cleanup(air.Close)
		for i := range l.at {
			port, err := air.Listen(i)
			noError(t, err)
			l.at[i] = fmt.Sprintf("shortwave: [{name: hf, port: %q, call: BA%dAA, rate: 300, "+
				"stations: [{site: %d, call: BA%[3]dAA}]}]", port, 1+i, 2-i)
		}
		return l
	},
}

// stopAndHide makes a node announce a closed port. Its neighbour would otherwise learn the address by the other link.
func stopAndHide(t *testing.T, n *siteNode) {
	noError(t, n.Stop(time.Minute))
	text, err := os.ReadFile(n.Config)
	noError(t, err)
	hidden := fmt.Sprintf("\nnodes:\n  announce: %q\n", freeAddress(t, "tcp"))
	noError(t, os.WriteFile(n.Config, []byte(strings.Replace(string(text), "\nnodes:\n", hidden, 1)), 0o600))
}

func TestEachLinkBetweenSitesCarriesACallForHelpWithItsSmallestConfiguration(t *testing.T) {
	t.Parallel()
	for bearer, configure := range smallestLinks {
		t.Run(bearer, func(t *testing.T) {
			t.Parallel()
			link, city := configure(t), newRealSite(t)
			top := city.StartFirstNodeWith(link.at[0] + "\n")
			county := newOtherSite(city, "2", link.at[1]+"\n")
			below := county.Nodes[0]
			placeSite(city, "331100")
			placeSite(county, "331124")
			county.Command(below, "site", "join", city.Command(top, "site", "invite", "2"), "331124")
			sendAcross(city, county, 10001, "2", "by the network")
			if bearer != internet.Name {
				city.Command(top, "site", "admit", county.Command(below, "site", "card"), "wait")
				county.Command(below, "site", "admit", city.Command(top, "site", "card"), cmp.Or(link.route, "wait"))
				stopAndHide(t, top)
				stopAndHide(t, below)
				city.Restart(top)
				county.Restart(below)
			}

			ways := map[string][2]*siteNode{"救命 堤坝决口": {below, top}, "立即上山": {top, below}}
			for text, way := range ways {
				callAPI[state.Message](t, way[0], http.MethodPost, "/messages",
					wire.MessageRequest{To: []fusion.Number{10001}, Text: text, Precedence: fusion.Flash})
			}
			for text, way := range ways {
				city.Until(3*time.Minute, text, func() bool {
					list, _ := peer.List[state.Message](t.Context(), way[1].Session.Load(), "/messages?to=10001")
					return slices.ContainsFunc(list, func(m state.Message) bool { return m.Text == text })
				})
			}
			(&gatewayScene{realSite: city, admin: top.Session.Load()}).awaitAlarm("救命 堤坝决口")
			for _, l := range city.sites(top)[0].Links {
				if l.Down == 0 && l.Bearer != bearer {
					t.Errorf("a link by %s to %s may have carried them", l.Bearer, l.Remote)
				}
			}
		})
	}
}
