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
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// forgetPeers gives a site a new record that knows only some of the others.
func (s *site) forgetPeers(known ...fusion.Site) {
	s.record = kv.NewMemory()
	s.do(command.SiteSet, state.Site{Number: s.number, Name: "站", Realm: "guantong", Incarnation: 1<<32 | uint64(s.number)})
	for _, o := range known {
		s.enrol(o)
	}
	s.restart()
}

func (s *site) enrol(o fusion.Site) {
	p := state.Peer{Site: o, Name: "站", CA: []byte{1}, Key: ed25519.PrivateKey(siteKey(o)).Public().(ed25519.PublicKey)}
	if o != 2 && s.number != 2 {
		p.Via = []fusion.Site{2}
	}
	s.do(command.PeerSet, p)
	s.sync()
}

func TestWhatASiteCannotTakeYetArrivesSoonAfterItHasEnrolledTheOther(t *testing.T) {
	for _, x := range []struct{ late, knows, lacks fusion.Site }{{late: 3, knows: 2, lacks: 1}, {late: 2, knows: 1, lacks: 3}} {
		f := newFederation(t, 3, map[fusion.Site]map[fusion.Site][]fusion.Site{1: {3: {2}}, 3: {1: {2}}})
		a, b, late := f.sites[0], f.sites[2], f.sites[x.late-1]
		late.forgetPeers(x.knows)
		f.connect(a, f.sites[1], wire())
		if x.late == 3 {
			f.connect(f.sites[1], b, wire())
		}
		id := a.do(command.MessagePost, post("支援", fusion.Routine))
		a.sync()
		f.pass(3 * time.Minute)
		if late.enrol(x.lacks); x.late == 2 {
			f.connect(late, b, wire())
		}
		f.pass(4 * time.Minute)
		if b.messages()[id] == "" {
			t.Errorf("site %d has enrolled site %d, and the message has not come: %v", x.late, x.lacks, late.letters.Rejected())
		}
	}
}

func TestWhoCannotTakeItIsAskedLessAndLessOften(t *testing.T) {
	for level, most := range map[fusion.Precedence]time.Duration{fusion.Flash: 4 * time.Minute, fusion.Routine: 15 * time.Minute} {
		m := queue.New(queue.Config{Self: 1, Load: func(queue.Key) ([]byte, error) { return make([]byte, 200), nil }})
		now, last, before := time.Unix(0, 0), time.Duration(0), time.Duration(0)
		offered := 0
		give := func(in queue.Input) (data []byte) {
			for _, x := range m.Handle(now, in) {
				if s, ok := x.(queue.Send); ok {
					data = s.Data
				}
			}
			return data
		}
		give(queue.LinkUp{Link: 1, Neighbour: 2, Profile: bearer.Profile{Name: "wired", Rate: 1e6, Frame: 1000, Lowest: fusion.Routine}})
		give(queue.Room{Link: 1})
		give(queue.Received{Link: 1, Data: []byte{1, 1, 2, 0}})
		give(queue.Offer{Letter: letter(1, level)})
		for ; now.Before(time.Unix(6*3600, 0)); now = now.Add(time.Second) {
			if data := give(queue.Room{Link: 1}); data != nil {
				offered++
				last, before = now.Sub(time.Unix(0, 0))-before, now.Sub(time.Unix(0, 0))
				give(queue.Received{Link: 1, Data: []byte{4, data[1], 1}}) // later
			}
		}
		if last < most || last > most+5*time.Second || offered < 10 {
			t.Errorf("%s is offered %d times in six hours, at last after %v", level, offered, last)
		}
		give(queue.LinkUp{Link: 2, Neighbour: 2, Profile: bearer.Profile{Name: "vsat", Rate: 1e7, Frame: 1000, Lowest: fusion.Routine}})
		give(queue.Room{Link: 2})
		give(queue.Received{Link: 2, Data: []byte{1, 1, 2, 0}})
		if give(queue.Room{Link: 2}) == nil {
			t.Errorf("%s is not offered at once by a new link", level)
		}
	}
}
