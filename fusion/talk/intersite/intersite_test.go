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
			speaker, ear := a.user(1), b.user(1)
			time.Sleep(time.Second)
			at := time.Now()
			burst := speaker.press(fusion.Routine, false)
			synctest.Wait()
			in, ok := speaker.was(talk.Granted, burst)
			if !ok || !time.Now().Equal(at) {
				t.Fatalf("%s: no grant at once: %+v", p.Name, speaker.told)
			}
			if in.Hearing != 1 {
				t.Errorf("%s: %d hear", p.Name, in.Hearing)
			}
			speaker.say(50)
			speaker.seat.Release()
			time.Sleep(2 * time.Second)
			got := ear.heard(burst)
			if len(got) != 50 || !slices.IsSorted(got) || len(slices.Compact(slices.Clone(got))) != 50 {
				t.Errorf("%s: %d packets of 50: %v", p.Name, len(got), got)
			}
			if d, most := ear.at[burst].Sub(at), p.Delay+p.Live.Pack+10*time.Millisecond; d > most {
				t.Errorf("%s: heard after %v", p.Name, d)
			}
			if c := b.causes(burst); !slices.Equal(c, []string{"released"}) {
				t.Errorf("%s: the burst ends there as %v", p.Name, c)
			}
			if in, ok := ear.was(talk.Taken, burst); !ok || in.Site != 1 || in.Talker != 10001 || in.Name != "10001" {
				t.Errorf("%s: %+v", p.Name, in)
			}
		})
	}
}

func TestOfTwoWhoPressAtOnceOneStays(t *testing.T) {
	for _, p := range []bearer.Profile{wired(), satellite()} {
		bubble.Test(t, func(t *testing.T) {
			a, b, _ := pair(t, p, 0)
			x, y := a.user(1), b.user(1)
			bx, by := x.press(fusion.Routine, false), y.press(fusion.Routine, false)
			defer y.speaks(100)()
			x.say(100)
			if _, ok := y.was(talk.Granted, by); !ok {
				t.Fatal("the other site's unit was not granted at once")
			}
			in, ok := y.was(talk.Revoked, by)
			if !ok || in.Cause != "other_site" {
				t.Errorf("%s: the loser is told %+v", p.Name, y.told)
			}
			if _, ok := x.was(talk.Revoked, bx); ok {
				t.Errorf("%s: the home site's talker is revoked", p.Name)
			}
			if n := len(x.heard(by)); n > 0 {
				t.Errorf("%s: the winner's site hears %d packets of the loser", p.Name, n)
			}
			if n := len(y.heard(bx)); n < 80 {
				t.Errorf("%s: the loser's site hears %d packets of the winner", p.Name, n)
			}
			if c := b.causes(by); !slices.Equal(c, []string{"other_site"}) {
				t.Errorf("%s: the loser's burst ends as %v", p.Name, c)
			}
			x.seat.Release()
			time.Sleep(2 * time.Second)
			for _, s := range []*site{a, b} {
				if st, _ := s.x.State(fusion.GroupTalk(shared)); !st.Burst.IsZero() {
					t.Errorf("%s: site %d: somebody is left: %+v", p.Name, s.number, st)
				}
			}
		})
	}
}

func TestAnEmergencyTakesTheFloorAtBothSites(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, satellite(), 0)
		x, y := a.user(1), b.user(1)
		bx := x.press(fusion.Flash, false)
		x.say(50)
		by := y.press(fusion.Routine, true)
		synctest.Wait()
		if _, ok := y.was(talk.Granted, by); !ok {
			t.Fatalf("no grant at once: %+v", y.told)
		}
		time.Sleep(satellite().Delay + 10*time.Millisecond)
		if st, _ := a.x.State(fusion.GroupTalk(shared)); !st.Emergency || st.Burst != by || st.Talker != y.unit {
			t.Errorf("the other site does not show it as an emergency as soon as it hears of it: %+v", st)
		}
		defer x.speaks(50)()
		y.say(50)
		if in, ok := x.was(talk.Revoked, bx); !ok || in.Cause != "other_site" {
			t.Errorf("the home site's talker is told %+v", x.told)
		}
		if in, ok := x.was(talk.Taken, by); !ok || !in.Emergency || len(x.heard(by)) < 20 {
			t.Errorf("%+v, %d packets", in, len(x.heard(by)))
		}
		y.seat.Release()
		time.Sleep(2 * time.Second)
	})
}

func TestALinkThatDiesFreesTheFloorAndOneThatReturnsIsJoinedLate(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, wired(), 0)
		x, y := a.user(1), b.user(1)
		bx := x.press(fusion.Routine, false)
		x.say(50)
		link.quiet(true)
		cut := time.Now()
		defer x.speaks(400)()
		for range 100 {
			time.Sleep(50 * time.Millisecond)
			if st, _ := b.x.State(fusion.GroupTalk(shared)); st.Burst.IsZero() {
				break
			}
		}
		if d := time.Since(cut); d > 3*time.Second {
			t.Errorf("the floor is free after %v", d)
		}
		time.Sleep(500 * time.Millisecond)
		if c := b.causes(bx); !slices.Equal(c, []string{"link_lost"}) {
			t.Errorf("the burst ends there as %v", c)
		}
		by := y.press(fusion.Routine, false) // each goes on alone
		synctest.Wait()
		if _, ok := y.was(talk.Granted, by); !ok {
			t.Error("the site that was cut off is not granted")
		}
		y.say(10)
		y.seat.Release()
		n := len(y.heard(bx))
		back := time.Now()
		link.quiet(false)
		for len(y.heard(bx)) == n && time.Since(back) < 3*time.Second {
			time.Sleep(10 * time.Millisecond)
		}
		if d := time.Since(back); d > 800*time.Millisecond { // a beat and the delay
			t.Errorf("heard again after %v", d)
		}
		time.Sleep(time.Second)
		x.seat.Release()
		time.Sleep(time.Second)
		if c := b.causes(bx); !slices.Equal(c, []string{"link_lost", "released"}) {
			t.Errorf("its pieces end there as %v", c)
		}
	})
}

func TestALinkThatReturnsBetweenTwoTalkersLeavesOne(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := pair(t, satellite(), 0)
		link.quiet(true)
		time.Sleep(4 * time.Second)
		x, y := a.user(1), b.user(1)
		bx, by := x.press(fusion.Routine, false), y.press(fusion.Priority, false)
		defer x.speaks(250)()
		defer y.speaks(250)()
		time.Sleep(time.Second)
		link.quiet(false)
		time.Sleep(2 * time.Second)
		if in, ok := x.was(talk.Revoked, bx); !ok || in.Cause != "other_site" {
			t.Errorf("the less urgent one is told %+v", x.told)
		}
		if _, ok := y.was(talk.Revoked, by); ok {
			t.Error("the more urgent one is revoked")
		}
		if len(x.heard(by)) < 10 {
			t.Errorf("%d packets are heard", len(x.heard(by)))
		}
		y.seat.Release()
		time.Sleep(3 * time.Second)
	})
}

func TestSpeechKeepsToTheBudget(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := satellite()
		a, b, link := pair(t, p, 0)
		x, y := a.user(1), b.user(1)
		s0, o0 := link.took()
		burst := x.press(fusion.Routine, false)
		x.say(500)
		x.seat.Release()
		time.Sleep(time.Second)
		s1, o1 := link.took()
		if speech := link.speech(); speech > 167 || s1-s0-speech > 60 {
			t.Errorf("%d datagrams of speech for 10 s, and %d of words", speech, s1-s0-speech)
		}
		if rate := int64(o1-o0) * 8 / 11; rate > p.Live.Rate {
			t.Errorf("%d bit/s of %d", rate, p.Live.Rate)
		}
		if n := len(y.heard(burst)); n < 495 {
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
			s.shares[3-s.number] = []fusion.Number{shared, shared + 1}
			s.mu.Unlock()
		}
		time.Sleep(2 * time.Second)
		x, other := a.user(1), a.sits(shared+1, 2)
		x.press(fusion.Routine, false)
		before := link.speech()
		x.say(300)
		alone := link.speech() - before
		other.press(fusion.Routine, false)
		time.Sleep(time.Second)
		before = link.speech()
		done := other.speaks(300)
		x.say(300)
		done()
		both := link.speech() - before
		x.seat.Release()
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
		p.Live.Rate = 8_000 // 6 kbit/s with all overhead is more
		a, b, _ := pair(t, p, 0)
		x, y := a.user(1), b.user(1)
		bx := x.press(fusion.Routine, false)
		x.say(50)
		by := y.press(fusion.Routine, false)
		synctest.Wait()
		if _, ok := y.was(talk.Granted, by); !ok || len(y.heard(bx)) > 0 {
			t.Errorf("each site goes on alone: %+v", y.told)
		}
		x.seat.Release()
		y.seat.Release()
		time.Sleep(time.Second)
	})
}

func TestLossCostsPacketsAndNoTalker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, wired(), 0.3)
		x, y := a.user(1), b.user(1)
		all := 0
		for i := range 40 {
			speaker, ear, other := x, y, b
			if i%2 == 1 {
				speaker, ear, other = y, x, a
			}
			burst := speaker.press(fusion.Routine, false)
			speaker.say(50)
			speaker.seat.Release()
			time.Sleep(2500 * time.Millisecond)
			n := len(ear.heard(burst))
			if all += n; n == 0 {
				t.Errorf("nothing of burst %d is heard", i)
			}
			if c := other.causes(burst); len(c) != 1 {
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
		join(a, c, wired(), 0)
		time.Sleep(3 * time.Second)
		x, y, z := a.user(1), b.user(1), c.user(1)
		by := y.press(fusion.Routine, false)
		y.say(50)
		if len(x.heard(by)) < 45 || len(z.heard(by)) < 45 {
			t.Errorf("%d and %d packets of 50", len(x.heard(by)), len(z.heard(by)))
		}
		if in, ok := z.was(talk.Taken, by); !ok || in.Site != 2 {
			t.Errorf("%+v", in)
		}
		bz := z.press(fusion.Routine, true)
		z.say(50)
		if in, ok := y.was(talk.Revoked, by); !ok || in.Cause != "other_site" {
			t.Errorf("%+v", y.told)
		}
		if len(y.heard(bz)) < 40 || len(z.heard(bz)) > 0 {
			t.Errorf("%d packets of the emergency, and %d that came back", len(y.heard(bz)), len(z.heard(bz)))
		}
		z.seat.Release()
		time.Sleep(2 * time.Second)
	})
}

func TestOfTwoLinksTheQuickerOneCarriesAndTheOtherOneTakesOver(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, sky := pair(t, satellite(), 0)
		x, y := a.user(1), b.user(1)
		by := func() [2]int {
			sum, all := 0, a.b.Status()
			for _, st := range all {
				sum += st.Groups
			}
			return [2]int{sum, len(all)}
		}
		first := x.press(fusion.Routine, false)
		defer x.speaks(400)()
		time.Sleep(time.Second)
		wire := join(a, b, wired(), 0) // it comes up while somebody talks
		time.Sleep(2 * time.Second)
		if n := len(y.heard(first)); n < 120 {
			t.Errorf("%d packets are heard while the quicker one comes", n)
		}
		if c := b.causes(first); len(c) != 0 {
			t.Errorf("the burst was broken: %v", c)
		}
		x.seat.Release()
		time.Sleep(3 * time.Second)
		if got := by(); got != [2]int{1, 2} {
			t.Errorf("%v groups and links: the slower one still carries", got)
		}
		if c := b.causes(first); !slices.Equal(c, []string{"released"}) {
			t.Errorf("the burst ends as %v", c)
		}
		s0, _ := sky.took()
		second := y.press(fusion.Routine, false)
		y.say(50)
		s1, _ := sky.took()
		if n := len(x.heard(second)); n < 45 || s1-s0 > 5 {
			t.Errorf("%d packets, and %d datagrams by the slower one", n, s1-s0)
		}
		wire.quiet(true)
		defer y.speaks(200)()
		time.Sleep(3 * time.Second)
		n := len(x.heard(second))
		time.Sleep(time.Second)
		if len(x.heard(second)) < n+40 {
			t.Errorf("%d packets in a second by the one that is left", len(x.heard(second))-n)
		}
		y.seat.Release()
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
		x, y := a.user(1), b.user(1)
		burst := x.press(fusion.Routine, false)
		x.say(50)
		if len(y.heard(burst)) > 0 {
			t.Error("it is heard")
		}
		if st := b.b.Status(); len(st) != 1 || st[0].Refused == 0 || st[0].Groups != 0 {
			t.Errorf("%+v", st)
		}
		x.seat.Release()
		time.Sleep(time.Second)
	})
}

func TestADispatcherStopsAnotherSitesTalker(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, _ := pair(t, wired(), 0)
		x, y := a.user(1), b.user(1)
		burst := x.press(fusion.Routine, false)
		x.say(50)
		if err := b.x.ForceClear(fusion.GroupTalk(shared), "chief"); err != nil {
			t.Fatal(err)
		}
		x.say(5)
		n := len(y.heard(burst))
		x.say(150) // it is announced repeatedly
		if len(y.heard(burst)) != n {
			t.Error("it is heard again")
		}
		if _, ok := x.was(talk.Revoked, burst); ok {
			t.Error("it is stopped at its own site too")
		}
		x.seat.Release()
		time.Sleep(time.Second)
		next := x.press(fusion.Routine, false)
		x.say(20)
		if len(y.heard(next)) < 15 {
			t.Error("the next one is not heard")
		}
		x.seat.Release()
		time.Sleep(time.Second)
	})
}
