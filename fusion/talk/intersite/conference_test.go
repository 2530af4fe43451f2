package intersite_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// meet makes two sites that hold a conference together.
func meet(t *testing.T, p bearer.Profile) (a, b *site, link *end) {
	a, b = newSite(t, t.Context(), 1), newSite(t, t.Context(), 2)
	a.shares[2], b.shares[1] = []fusion.Number{assembly}, []fusion.Number{assembly}
	link = join(a, b, p, 0)
	time.Sleep(3 * time.Second)
	return a, b, link
}

// chair returns a participant of the conference with an open microphone.
func (s *site) chair(n uint16) *user {
	u := s.sits(assembly, n)
	u.loud = 20
	return u
}

// all returns how many packets were heard, and of how many turns.
func (l *listener) all() (packets, turns int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, seqs := range l.got {
		packets += len(seqs)
	}
	return packets, len(l.got)
}

func (l *listener) forget() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.got)
}

func TestSeveralSpeakAtOnceAcrossALinkEachAsOneStream(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := meet(t, wired())
		one, two, far, silent := a.chair(1), a.chair(2), b.chair(1), b.chair(2)
		for _, u := range []*user{one, two, far} {
			defer u.speaks(200)()
		}
		time.Sleep(9 * time.Second)
		synctest.Wait()
		for name, want := range map[*user][2]int{one: {400, 2}, far: {400, 2}, silent: {600, 3}} {
			if packets, turns := name.all(); turns != want[1] || packets < want[0]-10 || packets > want[0] {
				t.Errorf("%s heard %d packets of %d turns, not %v", name.unit, packets, turns, want)
			}
		}
		st, _ := b.x.State(fusion.GroupTalk(assembly))
		if len(st.Seats) != 2 || st.Seats[0].Speaks {
			t.Errorf("after they have spoken site 2 shows %+v", st.Seats)
		}
		link.quiet(true) // each goes on alone
		time.Sleep(4 * time.Second)
		silent.forget()
		far.forget()
		wait := one.speaks(50)
		far.say(50)
		wait()
		if packets, turns := silent.all(); turns != 1 || packets != 50 {
			t.Errorf("cut off, site 2 hears %d packets of %d turns of its own", packets, turns)
		}
		time.Sleep(4 * time.Second)
		link.quiet(false)
		time.Sleep(3 * time.Second)
		far.forget()
		one.say(50)
		time.Sleep(time.Second)
		if packets, turns := far.all(); turns != 1 || packets < 45 {
			t.Errorf("joined again, site 2 hears %d packets of %d turns", packets, turns)
		}
	})
}

// TestAThirdSiteThatIsCutOffIsMissedEverywhere has two sites that hear each other only through the
// conference's home site.
func TestAThirdSiteThatIsCutOffIsMissedEverywhere(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		home, b, c := newSite(t, t.Context(), 1), newSite(t, t.Context(), 2), newSite(t, t.Context(), 3)
		home.shares[2], home.shares[3] = []fusion.Number{assembly}, []fusion.Number{assembly}
		b.shares[1], c.shares[1] = []fusion.Number{assembly}, []fusion.Number{assembly}
		linked, stop := b.bridge(t.Context(), "n2", func(m []byte) {
			time.AfterFunc(5*time.Millisecond, func() { b.b.Nodes().Hear("n2", m) })
		})
		defer stop()
		synctest.Wait()
		tie(home, b, home.b, linked, satellite(), 0)
		link := join(home, c, satellite(), 0)
		misses := func(when string, want ...fusion.Site) {
			t.Helper()
			time.Sleep(4 * time.Second)
			for name, node := range map[string]*intersite.Bridge{"the node with the link": linked, "another node": b.b} {
				if got := node.Misses(assembly); !slices.Equal(got, want) {
					t.Errorf("%s %s of site 2 misses %v, not %v", when, name, got, want)
				}
			}
		}
		misses("at first")
		link.quiet(true)
		misses("when site 3 is cut off", 3)
		if got := home.b.Misses(assembly); len(got) > 0 {
			t.Errorf("the home site is told of %v", got)
		}
		link.quiet(false)
		misses("when it is back")
	})
}

func TestAThinLinkCarriesTheSpeakersThatFit(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, b, link := meet(t, satellite())
		link.gives(40_000)
		link.other.gives(40_000)
		one, two, three, far := a.chair(1), a.chair(2), a.chair(3), b.chair(1)
		sent, octets := link.took()
		began := time.Now()
		for _, u := range []*user{one, two, three} {
			defer u.speaks(300)()
		}
		time.Sleep(7 * time.Second)
		packets, turns := far.all()
		now, more := link.took()
		rate := float64(more-octets) * 8 / time.Since(began).Seconds()
		if turns == 0 || packets < 100 || rate > 41_000 || now == sent {
			t.Errorf("heard %d packets of %d turns by %.0f bit/s", packets, turns, rate)
		}
	})
}
