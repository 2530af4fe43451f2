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

// siteLeg is the leg of another site.
type siteLeg struct {
	*leg
	onAir  []voice.Info
	causes []string
}

func (other *siteLeg) Outlet() voice.Outlet { return siteOutlet{} }

func (other *siteLeg) OnAir(info voice.Info, cause string) {
	other.mu.Lock()
	defer other.mu.Unlock()
	other.onAir, other.causes = append(other.onAir, info), append(other.causes, cause)
}

func (other *siteLeg) lastOnAir() (voice.Info, string) {
	other.mu.Lock()
	defer other.mu.Unlock()
	if len(other.onAir) == 0 {
		return voice.Info{}, ""
	}
	return other.onAir[len(other.onAir)-1], other.causes[len(other.causes)-1]
}

type siteOutlet struct{}

func (siteOutlet) Deliver(_ *voice.Packet, to []voice.Target) {
	for _, t := range to {
		other := t.Sink.(*siteLeg)
		other.mu.Lock()
		other.packetsByBurst[other.burstByHandle[t.Handle]]++
		other.mu.Unlock()
	}
}

func (n *testNode) joinSite(t *testing.T, number fusion.Site) (*siteLeg, talk.SiteSeat) {
	t.Helper()
	other := &siteLeg{leg: newLeg(0)}
	s, err := n.exchange.JoinSite(t.Context(), groupA, number, "另一站点", other)
	if err != nil {
		t.Fatal(err)
	}
	return other, s
}

func speakFromSite(s talk.SiteSeat, n int) {
	for i := range n {
		const opus = 1 // codec.Opus
		s.Push(&voice.Packet{Codec: opus, Seq: uint16(i), Time: uint32(i) * samplesPerPacket,
			Payload: []byte{opusTOC, 1, 2, 3}, Arrived: time.Now()})
		time.Sleep(20 * time.Millisecond)
	}
}

func TestAnotherSiteTalksAtTheNodeThatHasTheLink(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2"} { // n2 has the link
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter(arbiter, 1)
			alice, bob := newLeg(10101), newLeg(10102)
			aliceSeat := site.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
			site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			other, siteSeat := site.nodes["n2"].joinSite(t, 2)
			settle()
			siteSeat.Hearing(7)
			settle()

			first := site.nodes["n1"].newID()
			aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			settle()
			if got := alice.last(); got.Kind != talk.Granted || got.Hearing != 8 {
				t.Errorf("%s: alice was told %+v", arbiter, got)
			}
			speak(aliceSeat, 20)
			if info, _ := other.lastOnAir(); info.Burst != first || info.Site != 0 || info.Talker != 10101 || other.heard(first) != 20 {
				t.Errorf("%s: the other site is shown %+v, and heard %d packets", arbiter, info, other.heard(first))
			}

			// A more urgent talker at the other site takes the floor.
			remoteBurst := site.nodes["n2"].newID()
			speaker := talk.Speaker{Burst: remoteBurst, Unit: 20101, Name: "县调度", Precedence: fusion.Flash, Exercise: "演练"}
			siteSeat.Meet(speaker)
			settle()
			if got := alice.last(); got.Kind != talk.Taken || got.Talker != 20101 || got.Site != 2 || got.Name != "县调度" {
				t.Errorf("%s: alice was told %+v", arbiter, got)
			}
			if site.nodes["n1"].rec.endCause(first) != "other_site" {
				t.Errorf("%s: her burst ended as %q", arbiter, site.nodes["n1"].rec.endCause(first))
			}
			speakFromSite(siteSeat, 30)
			settle()
			if alice.heard(remoteBurst) != 30 || bob.heard(remoteBurst) != 30 || other.heard(remoteBurst) != 0 {
				t.Errorf("%s: heard %d %d %d", arbiter, alice.heard(remoteBurst), bob.heard(remoteBurst), other.heard(remoteBurst))
			}
			for _, n := range site.nodes {
				st, _ := n.exchange.State(fusion.GroupTalk(groupA))
				if st.Talker != 20101 || st.Name != "县调度" || len(st.Seats) != 2 || n.rec.packets(remoteBurst) != 30 {
					t.Errorf("%s: %s shows %+v and recorded %d packets", arbiter, n.name, st, n.rec.packets(remoteBurst))
				}
			}
			siteSeat.Over(remoteBurst, floor.TooLong)
			settle()
			if got := bob.last(); got.Kind != talk.Idle {
				t.Errorf("%s: bob was told %+v", arbiter, got)
			}
			time.Sleep(time.Second)
			for _, n := range site.nodes {
				if n.rec.endCause(remoteBurst) != "too_long" {
					t.Errorf("%s: at %s the burst ended as %q", arbiter, n.name, n.rec.endCause(remoteBurst))
				}
			}
			if info, why := other.lastOnAir(); !info.Burst.IsZero() || why != "too_long" {
				t.Errorf("%s: the other site is shown %+v, %q", arbiter, info, why)
			}
			siteSeat.LeaveFor(floor.LinkLost)
		})
	}
}

func TestAnotherSitesTalkerGoesOnWhenTheArbiterDies(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		bob := newLeg(10102)
		site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		other, siteSeat := site.nodes["n2"].joinSite(t, 2)
		remoteBurst := site.nodes["n2"].newID()
		siteSeat.Meet(talk.Speaker{Burst: remoteBurst, Unit: 20101, Name: "县调度", Precedence: fusion.Routine})
		settle()
		speakFromSite(siteSeat, 10)
		site.kill("n1")
		speakFromSite(siteSeat, 20)
		site.setArbiter("n3", 2)
		speakFromSite(siteSeat, 10)
		site.reportDown("n1")
		speakFromSite(siteSeat, 10)
		settle()
		if got := bob.heard(remoteBurst); got != 50 {
			t.Errorf("bob heard %d packets of 50", got)
		}
		if slices.Contains(other.kinds(), talk.Revoked) {
			t.Errorf("the other site was told %v", other.kinds())
		}
		st, _ := site.nodes["n3"].exchange.State(fusion.GroupTalk(groupA))
		if st.Talker != 20101 || st.Name != "县调度" {
			t.Errorf("%+v", st)
		}
		siteSeat.LeaveFor(floor.LinkLost)
		time.Sleep(time.Second)
		if c := site.nodes["n3"].rec.endCause(remoteBurst); c != "link_lost" {
			t.Errorf("it ended as %q", c)
		}
	})
}

// The same burst begins again over the second link while the old stream still waits for its last packets.
func TestAnotherSitesTalkerIsHeardEverywhereWhenAnotherLinkTakesOver(t *testing.T) {
	for _, next := range []string{"n2", "n1"} { // the node with the second link
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter("n1", 1)
			bob := newLeg(10102)
			site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			_, wire := site.nodes["n2"].joinSite(t, 2)
			_, satellite := site.nodes[next].joinSite(t, 2)
			speaker := talk.Speaker{Burst: site.nodes["n2"].newID(), Unit: 20101, Name: "县调度", Precedence: fusion.Routine}
			wire.Meet(speaker)
			settle()
			speakFromSite(wire, 10)
			wire.LeaveFor(floor.LinkLost)
			settle()
			satellite.Meet(speaker)
			settle()
			speakFromSite(satellite, 50)
			settle()
			if got := bob.heard(speaker.Burst); got != 60 {
				t.Errorf("%s goes on: bob heard %d packets of 60", next, got)
			}
			satellite.LeaveFor(floor.LinkLost)
		})
	}
}

func TestAYieldingTalkerGivesWayToAnyKeyAtOnce(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2"} {
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2")
			defer site.close()
			site.setArbiter(arbiter, 1)
			n1, n2 := site.nodes["n1"], site.nodes["n2"]
			city, bob := newLeg(0), newLeg(10102)
			citySeat := n1.join(t, groupA, city, talk.JoinOptions{Yields: true})
			bobSeat := n2.join(t, groupA, bob, talk.JoinOptions{})
			other, _ := n2.joinSite(t, 2)
			press := func(s talk.Seat, l *leg, p fusion.Precedence, want talk.Kind) {
				t.Helper()
				settle()
				s.Request(talk.Request{ID: n1.newID(), Precedence: p})
				if settle(); l.last().Kind != want {
					t.Errorf("%s: told %v, want %s", arbiter, l.kinds(), want)
				}
			}
			press(citySeat, city, fusion.Flash, talk.Granted)
			if info, _ := other.lastOnAir(); !info.Yields {
				t.Errorf("%s: the other site is shown %+v", arbiter, info)
			}
			press(bobSeat, bob, fusion.Routine, talk.Granted)
			press(citySeat, city, fusion.Flash, talk.Queued)
			bobSeat.Release()
			if settle(); city.last().Kind != talk.Granted || slices.Contains(bob.kinds(), talk.Queued) {
				t.Errorf("%s: told %v and %v", arbiter, city.kinds(), bob.kinds())
			}
		})
	}
}
