package relay_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func wantProbe(t *testing.T, r *relay.Relay, path int, want error) {
	t.Helper()
	p := r.Paths()[path]
	if err := r.Probe(t.Context(), p, 45*time.Second); !errors.Is(err, want) {
		t.Errorf("a probe by %s: %v, want %v", p.Bearer, err, want)
	}
}

func TestAProbeTestsTheSpareBearerWhileTheFibreWorks(t *testing.T) {
	for _, profile := range []bearer.Profile{beidou, shortwave} {
		t.Run(profile.Name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				const fibre, spare = 0, 1
				var broken atomic.Bool
				p := startThin(t, nil)
				p.connect()
				time.Sleep(5 * time.Second)
				p.connectThin(profile, broken.Load)
				if p.relays[0].Paths()[spare].Heard {
					t.Error("a link counts as heard because its device is plugged in")
				}
				wantProbe(t, p.relays[0], spare, nil)
				broken.Store(true)
				wantProbe(t, p.relays[0], spare, relay.ErrNoEcho)
				broken.Store(false)
				for _, r := range p.relays {
					wantProbe(t, r, spare, nil)
					wantProbe(t, r, fibre, nil)
					if bundles, links := r.Rejected(); len(bundles) > 0 || links > 0 || !r.Paths()[spare].Heard {
						t.Errorf("rejected %v, %d links broken, %+v", bundles, links, r.Paths())
					}
				}
			})
		})
	}
}

func TestOnlyTheSiteBehindAForeignNodeAnswersAProbe(t *testing.T) {
	for _, h := range []*hub{{direct: true}, {}, oneWayHub()} {
		bubble.Test(t, func(t *testing.T) {
			p := startPair(t)
			p.connectHub(h)
			wantProbe(t, p.relays[0], 0, nil)
			h.setDown(true)
			wantProbe(t, p.relays[0], 0, relay.ErrNoEcho)
		})
	}
}

func TestAnIdleSpareLinkThatDiesIsNoticedWithinTwoDays(t *testing.T) {
	const day = 25 * time.Hour // with the time of a probe
	for _, profile := range []bearer.Profile{beidou, shortwave} {
		t.Run(profile.Name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				var broken atomic.Bool
				p := startThin(t, nil)
				p.connect()
				time.Sleep(5 * time.Second)
				p.connectThin(profile, broken.Load)
				want := func(after time.Duration, trouble string) {
					t.Helper()
					time.Sleep(after)
					for _, r := range p.relays {
						if spare := r.Contacts()[0].Links[1]; !spare.Thin || spare.Trouble != trouble {
							t.Fatalf("%+v, want the trouble %q", spare, trouble)
						}
					}
				}
				want(day, "")
				broken.Store(true)
				want(2*day, relay.NoEcho)
				broken.Store(false)
				wantProbe(t, p.relays[0], 1, nil) // as a checkup does after the repair
				want(0, "")
			})
		})
	}
}
