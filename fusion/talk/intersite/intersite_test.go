package intersite_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestWhatIsSaidAtOneSiteIsHeardAtTheOther(t *testing.T) {
	for _, p := range []bearer.Profile{wired(), satellite()} {
		bubble.Test(t, func(t *testing.T) {
			a, b, _ := pair(t, p, 0)
			speaker, hearer := a.user(1), b.user(1)
			time.Sleep(time.Second)
			at := time.Now()
			burst := speaker.press(fusion.Routine, false)
			synctest.Wait()
			in, ok := speaker.wasTold(talk.Granted, burst)
			if !ok || !time.Now().Equal(at) {
				t.Fatalf("%s: no grant at once: %+v", p.Name, speaker.indications)
			}
			if in.Hearing != 1 {
				t.Errorf("%s: the grant counts %d listeners, want 1", p.Name, in.Hearing)
			}
			speaker.say(50)
			speaker.seat.Release()
			time.Sleep(2 * time.Second)
			got := hearer.heard(burst)
			if len(got) != 50 || !slices.IsSorted(got) || len(slices.Compact(slices.Clone(got))) != 50 {
				t.Errorf("%s: %d packets of 50: %v", p.Name, len(got), got)
			}
			if d, most := hearer.firstHeardAt[burst].Sub(at), p.Delay+p.Live.Pack+10*time.Millisecond; d > most {
				t.Errorf("%s: heard after %v", p.Name, d)
			}
			if c := b.endCauses(burst); !slices.Equal(c, []string{"released"}) {
				t.Errorf("%s: the burst ends there as %v", p.Name, c)
			}
			if in, ok := hearer.wasTold(talk.Taken, burst); !ok || in.Site != 1 || in.Talker != 10001 || in.Name != "10001" {
				t.Errorf("%s: %+v", p.Name, in)
			}
		})
	}
}

func TestOfTwoWhoPressAtOnceOneStays(t *testing.T) {
	for _, p := range []bearer.Profile{wired(), satellite()} {
		bubble.Test(t, func(t *testing.T) {
			a, b, _ := pair(t, p, 0)
			userA, userB := a.user(1), b.user(1)
			burstA, burstB := userA.press(fusion.Routine, false), userB.press(fusion.Routine, false)
			defer userB.sayInBackground(100)()
			userA.say(100)
			if _, ok := userB.wasTold(talk.Granted, burstB); !ok {
				t.Fatal("the other site's unit was not granted at once")
			}
			in, ok := userB.wasTold(talk.Revoked, burstB)
			if !ok || in.Cause != "other_site" {
				t.Errorf("%s: the loser is told %+v", p.Name, userB.indications)
			}
			if _, ok := userA.wasTold(talk.Revoked, burstA); ok {
				t.Errorf("%s: the home site's talker is revoked", p.Name)
			}
			if n := len(userA.heard(burstB)); n > 0 {
				t.Errorf("%s: the winner's site hears %d packets of the loser", p.Name, n)
			}
			if n := len(userB.heard(burstA)); n < 80 {
				t.Errorf("%s: the loser's site hears %d packets of the winner", p.Name, n)
			}
			if c := b.endCauses(burstB); !slices.Equal(c, []string{"other_site"}) {
				t.Errorf("%s: the loser's burst ends as %v", p.Name, c)
			}
			userA.seat.Release()
			time.Sleep(2 * time.Second)
			for _, s := range []*site{a, b} {
				if st, _ := s.exchange.State(fusion.GroupTalk(shared)); !st.Burst.IsZero() {
					t.Errorf("%s: site %d: the floor is still taken: %+v", p.Name, s.number, st)
				}
			}
		})
	}
}

func TestAnEmergencyTakesTheFloorAtBothSites(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, satellite(), 0)
		userA, userB := a.user(1), b.user(1)
		burstA := userA.press(fusion.Flash, false)
		userA.say(50)
		burstB := userB.press(fusion.Routine, true)
		synctest.Wait()
		if _, ok := userB.wasTold(talk.Granted, burstB); !ok {
			t.Fatalf("no grant at once: %+v", userB.indications)
		}
		time.Sleep(satellite().Delay + 10*time.Millisecond)
		if st, _ := a.exchange.State(fusion.GroupTalk(shared)); !st.Emergency || st.Burst != burstB || st.Talker != userB.unit {
			t.Errorf("the other site does not show it as an emergency as soon as it hears of it: %+v", st)
		}
		defer userA.sayInBackground(50)()
		userB.say(50)
		if in, ok := userA.wasTold(talk.Revoked, burstA); !ok || in.Cause != "other_site" {
			t.Errorf("the home site's talker is told %+v", userA.indications)
		}
		if in, ok := userA.wasTold(talk.Taken, burstB); !ok || !in.Emergency || len(userA.heard(burstB)) < 20 {
			t.Errorf("%+v, %d packets", in, len(userA.heard(burstB)))
		}
		userB.seat.Release()
		time.Sleep(2 * time.Second)
	})
}

func TestAYieldingTalkerAtTheHomeSiteGivesWayToAKeyAtTheOther(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, satellite(), 0)
		city, userB := a.user(1), b.user(1)
		city.seat.Leave()
		var err error
		opt := talk.JoinOptions{MayTalk: true, Yields: true}
		if city.seat, err = a.exchange.Join(t.Context(), fusion.GroupTalk(shared), city.listener, opt); err != nil {
			t.Fatal(err)
		}
		speech := city.press(fusion.Routine, false)
		city.say(100)
		answer := userB.press(fusion.Routine, false)
		synctest.Wait()
		if _, ok := userB.wasTold(talk.Granted, answer); !ok || len(userB.heard(speech)) == 0 {
			t.Fatalf("no grant at once: %+v", userB.indications)
		}
		defer city.sayInBackground(50)()
		userB.say(100)
		if _, ok := city.wasTold(talk.Revoked, speech); !ok || len(city.heard(answer)) < 50 {
			t.Errorf("%+v, %d packets", city.indications, len(city.heard(answer)))
		}
		userB.seat.Release()
		time.Sleep(2 * time.Second)
	})
}

func TestALinkThatDiesFreesTheFloorAndOneThatReturnsIsJoinedLate(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, wired(), 0)
		userA, userB := a.user(1), b.user(1)
		burstA := userA.press(fusion.Routine, false)
		userA.say(50)
		link.setCut(true)
		cut := time.Now()
		defer userA.sayInBackground(400)()
		for range 100 {
			time.Sleep(50 * time.Millisecond)
			if st, _ := b.exchange.State(fusion.GroupTalk(shared)); st.Burst.IsZero() {
				break
			}
		}
		if d := time.Since(cut); d > 3*time.Second {
			t.Errorf("the floor is free after %v", d)
		}
		time.Sleep(500 * time.Millisecond)
		if c := b.endCauses(burstA); !slices.Equal(c, []string{"link_lost"}) {
			t.Errorf("the burst ends there as %v", c)
		}
		burstB := userB.press(fusion.Routine, false) // each goes on alone
		synctest.Wait()
		if _, ok := userB.wasTold(talk.Granted, burstB); !ok {
			t.Error("the site that was cut off is not granted")
		}
		userB.say(10)
		userB.seat.Release()
		n := len(userB.heard(burstA))
		back := time.Now()
		link.setCut(false)
		for len(userB.heard(burstA)) == n && time.Since(back) < 3*time.Second {
			time.Sleep(10 * time.Millisecond)
		}
		if d := time.Since(back); d > 800*time.Millisecond { // a beat and the delay
			t.Errorf("heard again after %v", d)
		}
		time.Sleep(time.Second)
		userA.seat.Release()
		time.Sleep(time.Second)
		if c := b.endCauses(burstA); !slices.Equal(c, []string{"link_lost", "released"}) {
			t.Errorf("the two parts of the interrupted burst end at site 2 as %v", c)
		}
	})
}

func TestALinkThatReturnsBetweenTwoTalkersLeavesOne(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, satellite(), 0)
		link.setCut(true)
		time.Sleep(4 * time.Second)
		userA, userB := a.user(1), b.user(1)
		burstA, burstB := userA.press(fusion.Routine, false), userB.press(fusion.Priority, false)
		defer userA.sayInBackground(250)()
		defer userB.sayInBackground(250)()
		time.Sleep(time.Second)
		link.setCut(false)
		time.Sleep(2 * time.Second)
		if in, ok := userA.wasTold(talk.Revoked, burstA); !ok || in.Cause != "other_site" {
			t.Errorf("the less urgent one is told %+v", userA.indications)
		}
		if _, ok := userB.wasTold(talk.Revoked, burstB); ok {
			t.Error("the more urgent one is revoked")
		}
		if len(userA.heard(burstB)) < 10 {
			t.Errorf("%d packets are heard", len(userA.heard(burstB)))
		}
		userB.seat.Release()
		time.Sleep(3 * time.Second)
	})
}

func TestSpeechKeepsToTheBudget(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := satellite()
		a, b, link := pair(t, p, 0)
		userA, userB := a.user(1), b.user(1)
		sentBefore, octetsBefore := link.totalSent()
		burst := userA.press(fusion.Routine, false)
		userA.say(500)
		userA.seat.Release()
		time.Sleep(time.Second)
		sentAfter, octetsAfter := link.totalSent()
		if speech := link.speechDatagrams(); speech > 167 || sentAfter-sentBefore-speech > 60 {
			t.Errorf("%d datagrams of speech for 10 s, and %d control messages", speech, sentAfter-sentBefore-speech)
		}
		if rate := int64(octetsAfter-octetsBefore) * 8 / 11; rate > p.Live.Rate {
			t.Errorf("%d bit/s of %d", rate, p.Live.Rate)
		}
		if n := len(userB.heard(burst)); n < 495 {
			t.Errorf("%d packets of 500", n)
		}
	})
}

// TestWhoSharesAThinLinkGathersMore checks that a talker who is alone on the link is delayed as little as it
// allows, and that with two talkers each datagram holds as much speech as the bearer says.
func TestWhoSharesAThinLinkGathersMore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, satellite(), 0)
		for _, s := range []*site{a, b} {
			s.mu.Lock()
			s.shares[3-s.number] = []fusion.Number{shared, shared + 1} // with the other site
			s.mu.Unlock()
		}
		time.Sleep(2 * time.Second)
		userA, other := a.user(1), a.userIn(shared+1, 2)
		userA.press(fusion.Routine, false)
		before := link.speechDatagrams()
		userA.say(300)
		alone := link.speechDatagrams() - before
		other.press(fusion.Routine, false)
		time.Sleep(time.Second)
		before = link.speechDatagrams()
		done := other.sayInBackground(300)
		userA.say(300)
		done()
		both := link.speechDatagrams() - before
		userA.seat.Release()
		other.seat.Release()
		time.Sleep(2 * time.Second)
		if alone > 101 || alone < 99 || both > 124 {
			t.Errorf("6 s of speech take %d datagrams, and of two at once %d", alone, both)
		}
	})
}

func TestWhatDoesNotFitIsNotAnnounced(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := satellite()
		p.Live.Rate = 8_000 // too little even for 6 kbit/s Opus with its overhead
		a, b, _ := pair(t, p, 0)
		userA, userB := a.user(1), b.user(1)
		burstA := userA.press(fusion.Routine, false)
		userA.say(50)
		burstB := userB.press(fusion.Routine, false)
		synctest.Wait()
		if _, ok := userB.wasTold(talk.Granted, burstB); !ok || len(userB.heard(burstA)) > 0 {
			t.Errorf("site 2 should grant its own floor and hear nothing from site 1: %+v", userB.indications)
		}
		userA.seat.Release()
		userB.seat.Release()
		time.Sleep(time.Second)
	})
}

func TestLossCostsPacketsAndNoTalker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, wired(), 0.3)
		userA, userB := a.user(1), b.user(1)
		all := 0
		for i := range 40 {
			speaker, hearer, other := userA, userB, b
			if i%2 == 1 {
				speaker, hearer, other = userB, userA, a
			}
			burst := speaker.press(fusion.Routine, false)
			speaker.say(50)
			speaker.seat.Release()
			time.Sleep(2500 * time.Millisecond)
			n := len(hearer.heard(burst))
			if all += n; n == 0 {
				t.Errorf("nothing of burst %d is heard", i)
			}
			if c := other.endCauses(burst); len(c) != 1 {
				t.Errorf("burst %d ends as %v", i, c)
			}
		}
		if all < 40*50/2 {
			t.Errorf("%d packets of %d are heard", all, 40*50)
		}
	})
}

func TestTheHomeSitePassesOnWhatItHears(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, wired(), 0)
		c := newSite(t, t.Context(), 3)
		a.mu.Lock()
		a.shares[3] = []fusion.Number{shared}
		a.mu.Unlock()
		c.shares[1] = []fusion.Number{shared}
		connect(a, c, wired(), 0)
		time.Sleep(3 * time.Second)
		userA, userB, userC := a.user(1), b.user(1), c.user(1)
		burstB := userB.press(fusion.Routine, false)
		userB.say(50)
		if len(userA.heard(burstB)) < 45 || len(userC.heard(burstB)) < 45 {
			t.Errorf("%d and %d packets of 50", len(userA.heard(burstB)), len(userC.heard(burstB)))
		}
		if in, ok := userC.wasTold(talk.Taken, burstB); !ok || in.Site != 2 {
			t.Errorf("site 3 is told %+v, want a talker of site 2", in)
		}
		// An emergency at site 3 takes the floor from site 2, also through the home site.
		burstC := userC.press(fusion.Routine, true)
		userC.say(50)
		if in, ok := userB.wasTold(talk.Revoked, burstB); !ok || in.Cause != "other_site" {
			t.Errorf("%+v", userB.indications)
		}
		if len(userB.heard(burstC)) < 40 || len(userC.heard(burstC)) > 0 {
			t.Errorf("%d packets of the emergency, and %d that came back", len(userB.heard(burstC)), len(userC.heard(burstC)))
		}
		userC.seat.Release()
		time.Sleep(2 * time.Second)
	})
}

func TestOfTwoLinksTheQuickerOneCarriesAndTheOtherOneTakesOver(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, satelliteLink := pair(t, satellite(), 0)
		userA, userB := a.user(1), b.user(1)
		groupsAndLinks := func() [2]int {
			sum, all := 0, a.bridge.Status()
			for _, st := range all {
				sum += st.Groups
			}
			return [2]int{sum, len(all)}
		}
		first := userA.press(fusion.Routine, false)
		defer userA.sayInBackground(400)()
		time.Sleep(time.Second)
		wire := connect(a, b, wired(), 0) // it comes up while somebody talks
		time.Sleep(2 * time.Second)
		if n := len(userB.heard(first)); n < 120 {
			t.Errorf("only %d packets are heard while the faster link comes up", n)
		}
		if c := b.endCauses(first); len(c) != 0 {
			t.Errorf("the burst was broken: %v", c)
		}
		userA.seat.Release()
		time.Sleep(3 * time.Second)
		if got := groupsAndLinks(); got != [2]int{1, 2} {
			t.Errorf("%v groups and links: the slower one still carries", got)
		}
		if c := b.endCauses(first); !slices.Equal(c, []string{"released"}) {
			t.Errorf("the burst ends as %v", c)
		}
		sentBefore, _ := satelliteLink.totalSent()
		second := userB.press(fusion.Routine, false)
		userB.say(50)
		sentAfter, _ := satelliteLink.totalSent()
		if n := len(userA.heard(second)); n < 45 || sentAfter-sentBefore > 5 {
			t.Errorf("%d packets, and %d datagrams by the slower one", n, sentAfter-sentBefore)
		}
		// The faster link fails, and the satellite takes over.
		wire.setCut(true)
		defer userB.sayInBackground(200)()
		time.Sleep(3 * time.Second)
		n := len(userA.heard(second))
		time.Sleep(time.Second)
		if len(userA.heard(second)) < n+40 {
			t.Errorf("%d packets in a second by the one that is left", len(userA.heard(second))-n)
		}
		userB.seat.Release()
		time.Sleep(2 * time.Second)
	})
}

func TestAGroupThatIsNotSharedIsNotHeard(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, wired(), 0)
		b.mu.Lock()
		b.shares[1] = nil // the group is no longer shared, but the other site doesn't know, or lies
		b.mu.Unlock()
		time.Sleep(2 * time.Second)
		userA, userB := a.user(1), b.user(1)
		burst := userA.press(fusion.Routine, false)
		userA.say(50)
		if len(userB.heard(burst)) > 0 {
			t.Error("a burst in the unshared group is heard")
		}
		if st := b.bridge.Status(); len(st) != 1 || st[0].Refused == 0 || st[0].Groups != 0 {
			t.Errorf("%+v", st)
		}
		userA.seat.Release()
		time.Sleep(time.Second)
	})
}

func TestADispatcherStopsAnotherSitesTalker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, wired(), 0)
		userA, userB := a.user(1), b.user(1)
		burst := userA.press(fusion.Routine, false)
		userA.say(50)
		if err := b.exchange.ForceClear(fusion.GroupTalk(shared), "chief"); err != nil {
			t.Fatal(err)
		}
		userA.say(5)
		n := len(userB.heard(burst))
		userA.say(150) // it is announced repeatedly
		if len(userB.heard(burst)) != n {
			t.Error("the force-cleared burst is heard again")
		}
		if _, ok := userA.wasTold(talk.Revoked, burst); ok {
			t.Error("the burst was revoked at the talker's own site too")
		}
		userA.seat.Release()
		time.Sleep(time.Second)
		next := userA.press(fusion.Routine, false)
		userA.say(20)
		if len(userB.heard(next)) < 15 {
			t.Error("the talker's next burst is not heard")
		}
		userA.seat.Release()
		time.Sleep(time.Second)
	})
}
