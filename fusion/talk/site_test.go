package talk_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// foreign is the leg of another site.
type foreign struct {
	*leg
	onAir []voice.Info
	why   []string
}

func (f *foreign) Outlet() voice.Outlet { return foreignOutlet{} }

func (f *foreign) OnAir(info voice.Info, cause string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.onAir, f.why = append(f.onAir, info), append(f.why, cause)
}

func (f *foreign) now() (voice.Info, string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.onAir) == 0 {
		return voice.Info{}, ""
	}
	return f.onAir[len(f.onAir)-1], f.why[len(f.why)-1]
}

type foreignOutlet struct{}

func (foreignOutlet) Deliver(_ *voice.Packet, to []voice.Target) {
	for _, t := range to {
		f := t.Sink.(*foreign)
		f.mu.Lock()
		f.got[f.on[t.Handle]]++
		f.mu.Unlock()
	}
}

func (n *townNode) foreign(t *testing.T, of fusion.Site) (*foreign, talk.SiteSeat) {
	t.Helper()
	f := &foreign{leg: newLeg(0)}
	s, err := n.x.JoinSite(t.Context(), groupA, of, "另一站点", f)
	if err != nil {
		t.Fatal(err)
	}
	return f, s
}

func utter(s talk.SiteSeat, n int) {
	for i := range n {
		s.Push(&voice.Packet{Codec: 1, Seq: uint16(i), Time: uint32(i) * 960, Payload: []byte{0x48, 1, 2, 3}, Arrived: time.Now()})
		time.Sleep(20 * time.Millisecond)
	}
}

func TestAnotherSiteTalksAtTheNodeThatHasTheLink(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2"} { // another node than the link's, and that one
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter(arbiter, 1)
			alice, bob := newLeg(10101), newLeg(10102)
			sa := w.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
			w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			f, sf := w.nodes["n2"].foreign(t, 2)
			settle()
			sf.Hearing(7)
			settle()

			first := w.nodes["n1"].id()
			sa.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			settle()
			if got := alice.last(); got.Kind != talk.Granted || got.Hearing != 8 {
				t.Errorf("%s: alice was told %+v", arbiter, got)
			}
			speak(sa, 20)
			if info, _ := f.now(); info.Burst != first || info.Site != 0 || info.Talker != 10101 || f.heard(first) != 20 {
				t.Errorf("%s: the other site is shown %+v, and heard %d packets", arbiter, info, f.heard(first))
			}

			there := w.nodes["n2"].id()
			p := talk.Speaker{Burst: there, Unit: 20101, Name: "县调度", Precedence: fusion.Flash, Exercise: "演练"}
			sf.Meet(p)
			settle()
			if got := alice.last(); got.Kind != talk.Taken || got.Talker != 20101 || got.Site != 2 || got.Name != "县调度" {
				t.Errorf("%s: alice was told %+v", arbiter, got)
			}
			if w.nodes["n1"].rec.end(first) != "other_site" {
				t.Errorf("%s: her burst ended as %q", arbiter, w.nodes["n1"].rec.end(first))
			}
			utter(sf, 30)
			settle()
			if alice.heard(there) != 30 || bob.heard(there) != 30 || f.heard(there) != 0 {
				t.Errorf("%s: heard %d %d %d", arbiter, alice.heard(there), bob.heard(there), f.heard(there))
			}
			for _, n := range w.nodes {
				st, _ := n.x.State(fusion.GroupTalk(groupA))
				if st.Talker != 20101 || st.Name != "县调度" || len(st.Seats) != 2 || n.rec.packets(there) != 30 {
					t.Errorf("%s: %s shows %+v and recorded %d packets", arbiter, n.name, st, n.rec.packets(there))
				}
			}
			sf.Over(there, floor.TooLong)
			settle()
			if got := bob.last(); got.Kind != talk.Idle {
				t.Errorf("%s: bob was told %+v", arbiter, got)
			}
			time.Sleep(time.Second)
			for _, n := range w.nodes {
				if n.rec.end(there) != "too_long" {
					t.Errorf("%s: at %s the burst ended as %q", arbiter, n.name, n.rec.end(there))
				}
			}
			if info, why := f.now(); !info.Burst.IsZero() || why != "too_long" {
				t.Errorf("%s: the other site is shown %+v, %q", arbiter, info, why)
			}
			sf.LeaveFor(floor.LinkLost)
		})
	}
}

func TestAnotherSitesTalkerGoesOnWhenTheArbiterDies(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		bob := newLeg(10102)
		w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		f, sf := w.nodes["n2"].foreign(t, 2)
		there := w.nodes["n2"].id()
		sf.Meet(talk.Speaker{Burst: there, Unit: 20101, Name: "县调度", Precedence: fusion.Routine})
		settle()
		utter(sf, 10)
		w.kill("n1")
		utter(sf, 20)
		w.arbiter("n3", 2)
		utter(sf, 10)
		w.missed("n1")
		utter(sf, 10)
		settle()
		if got := bob.heard(there); got != 50 {
			t.Errorf("bob heard %d packets of 50", got)
		}
		if slices.Contains(f.kinds(), talk.Revoked) {
			t.Errorf("the other site was told %v", f.kinds())
		}
		st, _ := w.nodes["n3"].x.State(fusion.GroupTalk(groupA))
		if st.Talker != 20101 || st.Name != "县调度" {
			t.Errorf("%+v", st)
		}
		sf.LeaveFor(floor.LinkLost)
		time.Sleep(time.Second)
		if c := w.nodes["n3"].rec.end(there); c != "link_lost" {
			t.Errorf("it ended as %q", c)
		}
	})
}

// TestAnotherSitesTalkerIsHeardEverywhereWhenAnotherLinkTakesOver: the same burst begins anew before the tail of the old one is out.
func TestAnotherSitesTalkerIsHeardEverywhereWhenAnotherLinkTakesOver(t *testing.T) {
	for _, next := range []string{"n2", "n1"} { // that has the other link
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter("n1", 1)
			bob := newLeg(10102)
			w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			_, wire := w.nodes["n2"].foreign(t, 2)
			_, satellite := w.nodes[next].foreign(t, 2)
			p := talk.Speaker{Burst: w.nodes["n2"].id(), Unit: 20101, Name: "县调度", Precedence: fusion.Routine}
			wire.Meet(p)
			settle()
			utter(wire, 10)
			wire.LeaveFor(floor.LinkLost)
			settle()
			satellite.Meet(p)
			settle()
			utter(satellite, 50)
			settle()
			if got := bob.heard(p.Burst); got != 60 {
				t.Errorf("%s goes on: bob heard %d packets of 60", next, got)
			}
			satellite.LeaveFor(floor.LinkLost)
		})
	}
}
