package queue_test

import (
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// forgetPeers gives a site a new record that knows only some of the others.
func (s *site) forgetPeers(known ...fusion.Site) {
	s.record = memstate.Memory()
	s.do(command.SiteSet, state.Site{Number: s.number, Name: "站", Realm: "guantong", Incarnation: 1<<32 | uint64(s.number)})
	for _, peer := range known {
		s.enrol(peer)
	}
	s.restart()
}

// enrol adds a peer. Sites 1 and 3 reach each other through site 2.
func (s *site) enrol(peer fusion.Site) {
	p := state.Peer{Site: peer, Name: "站", CA: []byte{1}, Key: ed25519.PrivateKey(siteKey(peer)).Public().(ed25519.PublicKey)}
	if peer != 2 && s.number != 2 {
		p.Via = []fusion.Site{2}
	}
	s.do(command.PeerSet, p)
	s.sync()
}

func TestWhatASiteCannotTakeYetArrivesSoonAfterItHasEnrolledTheOther(t *testing.T) {
	// Site 1 writes to site 3 through site 2. Either the destination enrols the author late, or the forwarder
	// enrols the destination late.
	for _, x := range []struct{ late, knows, lacks fusion.Site }{{late: 3, knows: 2, lacks: 1}, {late: 2, knows: 1, lacks: 3}} {
		f := newFederation(t, 3, map[fusion.Site]map[fusion.Site][]fusion.Site{1: {3: {2}}, 3: {1: {2}}})
		a, b, late := f.sites[0], f.sites[2], f.sites[x.late-1]
		late.forgetPeers(x.knows)
		f.connect(a, f.sites[1], wiredProfile())
		if x.late == 3 {
			f.connect(f.sites[1], b, wiredProfile())
		}
		id := a.do(command.MessagePost, groupMessage("支援", fusion.Routine))
		a.sync()
		f.runFor(3 * time.Minute)
		if late.enrol(x.lacks); x.late == 2 {
			f.connect(late, b, wiredProfile())
		}
		f.runFor(4 * time.Minute)
		if b.messages()[id] == "" {
			t.Errorf("site %d has enrolled site %d, and the message has not come: %v", x.late, x.lacks, late.letters.Rejected())
		}
	}
}

func TestWhoCannotTakeItIsAskedLessAndLessOften(t *testing.T) {
	for level, maxInterval := range map[fusion.Precedence]time.Duration{fusion.Flash: 4 * time.Minute, fusion.Routine: 15 * time.Minute} {
		m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return make([]byte, 200), nil }})
		now, lastInterval, lastOfferAt := time.Unix(0, 0), time.Duration(0), time.Duration(0)
		offered := 0
		feed := func(in queue.Input) (data []byte) {
			for _, x := range m.Handle(now, in) {
				if s, ok := x.(queue.Send); ok {
					data = s.Data
				}
			}
			return data
		}
		feed(queue.LinkUp{Link: 1, Neighbour: 2, Profile: bearer.Profile{Name: "wired", Rate: 1e6, Frame: 1000, Lowest: fusion.Routine}})
		feed(queue.Room{Link: 1})
		feed(queue.Received{Link: 1, Data: []byte{helloFrame, frameVersion, 2, noPartials}})
		feed(queue.Offer{Letter: letter(1, level)})
		for ; now.Before(time.Unix(6*3600, 0)); now = now.Add(time.Second) {
			if data := feed(queue.Room{Link: 1}); data != nil {
				offered++
				lastInterval, lastOfferAt = now.Sub(time.Unix(0, 0))-lastOfferAt, now.Sub(time.Unix(0, 0))
				feed(queue.Received{Link: 1, Data: []byte{refusedFrame, data[1], tryLater}}) // data[1]: the transfer
			}
		}
		if lastInterval < maxInterval || lastInterval > maxInterval+5*time.Second || offered < 10 {
			t.Errorf("%s is offered %d times in six hours; the last interval is %v", level, offered, lastInterval)
		}

		// A new link ends the back-off.
		feed(queue.LinkUp{Link: 2, Neighbour: 2, Profile: bearer.Profile{Name: "vsat", Rate: 1e7, Frame: 1000, Lowest: fusion.Routine}})
		feed(queue.Room{Link: 2})
		feed(queue.Received{Link: 2, Data: []byte{helloFrame, frameVersion, 2, noPartials}})
		if feed(queue.Room{Link: 2}) == nil {
			t.Errorf("%s is not offered at once by a new link", level)
		}
	}
}
