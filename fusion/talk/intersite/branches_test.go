package intersite_test

import (
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/branch"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestSpeechCrossesFourLevelsOnceAndOnlyTowardsListeners(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling, cousin, farTown)
		users := p.users(homeTown, sibling, farTown)
		began := time.Now()
		burst := p.wantHeard(users, farTown, homeTown, sibling)
		for e, l := range p.links {
			want := sentence
			if e[0] == cousin || e[0] == nextCounty {
				want = 0
			}
			if got := l.speechDatagrams() + l.other.speechDatagrams(); got != want {
				t.Errorf("link %v carried %d datagrams of speech, want %d", e, got, want)
			}
		}
		users[sibling].mu.Lock()
		late := users[sibling].firstHeardAt[burst].Sub(began) - 6*wired().Delay
		users[sibling].mu.Unlock()
		if late > 20*time.Millisecond {
			t.Errorf("speech came %v later than the links' delay", late)
		}
		if i, _ := users[farTown].wasTold(talk.Granted, burst); i.Hearing != 2 {
			t.Errorf("the talker is told of %d listeners, want 2", i.Hearing)
		}
		if i, _ := users[sibling].wasTold(talk.Taken, burst); i.Site != farTown || i.Talker != users[farTown].unit {
			t.Errorf("the talker is shown as %+v", i)
		}
	})
}

func TestASiteOnTheWayShowsAndRecordsNothingUntilItSharesTheGroup(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, farTown)
		s, group := p.sites[centre], fusion.GroupTalk(shared)
		defer s.exchange.Subscribe(func(talk.State) { s.shown.Add(1) })()
		users := p.users(homeTown, farTown)
		burst := p.wantHeard(users, homeTown, farTown)
		if _, listed := s.exchange.State(group); listed || s.shown.Load() > 0 || len(s.endCauses(burst)) > 0 {
			t.Errorf("listed %v, shown %d times, recorded %v", listed, s.shown.Load(), s.endCauses(burst))
		}
		_, err := s.exchange.Join(t.Context(), group, &listener{}, talk.JoinOptions{Monitor: true})
		if fusion.ReasonOf(err) != "group_unknown" {
			t.Errorf("joining: got %v, want group_unknown", err)
		}
		p.sharers.Add(centre)
		p.settle()
		maps.Copy(users, p.users(centre))
		if burst = p.wantHeard(users, homeTown, farTown, centre); len(s.endCauses(burst)) != 1 {
			t.Error("the group isn't recorded once it is shared")
		}
	})
}

func TestACallerWhoTalksAtOnceIsHeardWhole(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, farTown)
		users := p.users(homeTown)
		for range 3 {
			users[farTown] = p.sites[farTown].user(1)
			p.wantHeard(users, farTown, homeTown)
			p.wantHeard(users, homeTown, farTown)
			users[farTown].seat.Leave()
			time.Sleep(10 * time.Second)
		}
	})
}

func TestAProvinceHasOneFloor(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling, cousin, farTown)
		users := p.users(homeTown, sibling, cousin, farTown)
		wantTalker := func(at fusion.Site) {
			t.Helper()
			time.Sleep(time.Second)
			for n := range users {
				if st, _ := p.sites[n].exchange.State(fusion.GroupTalk(shared)); st.Talker != users[at].unit {
					t.Errorf("site %d hears %v, want site %d", n, st.Talker, at)
				}
			}
		}
		for _, n := range []fusion.Site{farTown, cousin, sibling} {
			users[n].press(fusion.Routine, false)
			defer users[n].sayInBackground(120)()
		}
		wantTalker(sibling)
		users[farTown].press(fusion.Routine, true)
		wantTalker(farTown)
	})
}

func TestAPartThatIsCutOffGoesOnAndJoinsAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling, cousin, farTown)
		users := p.users(homeTown, sibling, cousin, farTown)
		p.setCut(true, ends{county, city})
		p.wantHeard(users, cousin, farTown)
		p.wantHeard(users, sibling, homeTown)
		p.setCut(false, ends{county, city})
		p.wantHeard(users, cousin, homeTown, sibling, farTown)
		p.setCut(true, ends{homeTown, county})
		p.wantHeard(users, sibling, cousin, farTown)
	})
}

func TestAnExtraLinkCarriesSpeechAroundADeadCounty(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, farTown)
		p.link(cousin, farTown)
		p.settle()
		users := p.users(homeTown, farTown)
		for _, dead := range []bool{false, true, false} {
			p.setCut(dead, ends{farTown, farCounty}, ends{farCounty, farCity})
			p.wantHeard(users, homeTown, farTown)
			p.wantHeard(users, farTown, homeTown)
		}
		if got := p.links[ends{cousin, farTown}].speechDatagrams(); got != sentence {
			t.Errorf("the extra link carried %d datagrams, want those of one burst", got)
		}
	})
}

func TestSpeechEndsAlthoughRoutesFormARing(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, cousin, county, nextCounty, city)
		p.link(county, nextCounty)
		p.setCut(true, ends{homeTown, county})
		for n, next := range map[fusion.Site]fusion.Site{county: nextCounty, nextCounty: city, city: county} {
			m := *p.sites[n].tree.Load()
			m.Routes = tree.Routes{Next: tree.Table{0, 0, 0, byte(next)}, Fast: p.tree.Members}
			p.sites[n].tree.Store(&m)
			p.sites[n].bridge.Review()
		}
		users := p.users(cousin, county, nextCounty, city)
		p.wantHeard(users, cousin, county, nextCounty, city)
		p.wantHeard(users, city, county, nextCounty, cousin)
	})
}

func TestASiteThatNoLongerSharesAGroupGetsNoSpeech(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling, farTown)
		users := p.users(homeTown, sibling, farTown)
		m := *p.sites[homeTown].tree.Load() // only the home site knows
		m.Groups = map[fusion.Number]branch.Definition{shared: {Sharers: branch.Sites{Set: tree.SetOf(homeTown, farTown)}}}
		p.sites[homeTown].tree.Store(&m)
		p.sites[homeTown].bridge.Review()
		time.Sleep(time.Second)
		p.wantHeard(users, homeTown, farTown)
		p.wantHeard(users, sibling)
	})
}

func TestANeighbourOutsideTheTreeTakesPartThroughTheHomeSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, farTown, outsider)
		p.sites[outsider] = newSite(t, t.Context(), outsider)
		p.sites[outsider].shares[homeTown] = []fusion.Number{shared}
		home := p.sites[homeTown]
		home.mu.Lock()
		home.shares[outsider] = []fusion.Number{shared}
		home.mu.Unlock()
		p.link(homeTown, outsider)
		users := p.users(outsider, farTown)
		p.wantHeard(users, outsider, farTown)
		p.wantHeard(users, farTown, outsider)
	})
}

func TestAConferenceCrossesTheTreeAndNamesMissingSites(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, cousin, farTown)
		one, two, far := p.sites[homeTown].participant(1), p.sites[cousin].participant(1), p.sites[farTown].participant(1)
		time.Sleep(time.Second)
		defer one.sayInBackground(sentence)()
		two.say(sentence)
		time.Sleep(time.Second)
		if packets, turns := far.totals(); packets != 2*sentence || turns != 2 {
			t.Errorf("heard %d packets of %d turns", packets, turns)
		}
		p.setCut(true, ends{homeTown, county})
		want := map[fusion.Site]bool{homeTown: false, cousin: true}
		if got := p.sites[farTown].bridge.Partners(conference); !maps.Equal(got, want) {
			t.Errorf("partners: got %v, want %v", got, want)
		}
	})
}

func TestAConferenceMissesASiteWhoseLinkIsTooThinForSpeech(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling, farTown)
		link := p.links[ends{homeTown, county}]
		for _, rate := range []int64{4_000, 1_000_000} {
			link.setRate(rate)
			link.other.setRate(rate)
			time.Sleep(time.Minute)
			near, far := p.sites[homeTown].bridge.Partners(conference), p.sites[farTown].bridge.Partners(conference)
			if want := rate > 4_000; near[farTown] != want || far[homeTown] != want || !far[sibling] {
				t.Errorf("at %d bit/s the home hears %v, and the far end %v", rate, near, far)
			}
		}
	})
}

func TestASiteOnTheWayMayHaveItsLinksAtDifferentNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling)
		s := newSite(t, t.Context(), county) // a new server
		s.tree.Store(p.sites[county].tree.Load())
		s.bridge.Review()
		var nodes [3]*intersite.Bridge
		nodes[2] = s.bridge
		for i, name := range []string{"n2", "n3"} {
			var stop func()
			nodes[i], stop = s.startBridge(t.Context(), name, func(m []byte) {
				nodes[1-i].Nodes().Hear(name, m)
				nodes[2].Nodes().Hear(name, m)
			})
			defer stop()
		}
		synctest.Wait()
		for i, n := range []fusion.Site{homeTown, sibling} {
			close(p.links[ends{n, county}].done)
			connectNodes(p.sites[n], s, p.sites[n].bridge, nodes[i], wired(), 0)
		}
		p.wantHeard(p.users(homeTown, sibling), sibling, homeTown)
	})
}

func TestOnlyLinksBetweenListenersHaveHeartbeats(t *testing.T) {
	for _, loss := range []float64{0, 0.1} {
		bubble.Test(t, func(t *testing.T) {
			p := newProvince(t, loss, homeTown, sibling, farTown)
			wantAwake := func(lower ...fusion.Site) {
				t.Helper()
				time.Sleep(10 * time.Second)
				if got := p.awake(); got != tree.SetOf(lower...) {
					t.Errorf("loss %v: the links above %v are awake, want %v", loss, got.List(), lower)
				}
			}
			p.users(homeTown)
			wantAwake()
			u := p.sites[sibling].user(1)
			wantAwake(homeTown, sibling)
			u.seat.Leave()
			wantAwake()
			if st := p.sites[farTown].bridge.Status()[0]; !st.Live || st.Groups != 2 {
				t.Errorf("a resting link is shown as %+v", st)
			}
		})
	}
}

func TestARestingLinkThatHasDiedIsNoticedWhenItIsNeeded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := newProvince(t, 0, homeTown, sibling)
		p.links[ends{sibling, county}].setCut(true)
		p.sites[sibling].user(1)
		time.Sleep(2 * time.Second)
		if b := p.sites[sibling].bridge; b.Hears(county) || b.Silent() != tree.SetOf(county) {
			t.Error("the link still counts as live")
		}
	})
}
