package harness

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/load"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// TwoSiteTalk is two sites with their people. Its arrays have an entry for each site, and i indexes them.
type TwoSiteTalk struct {
	Drill  *Drill
	Pair   *SitePair
	Link   SiteLink
	Frames [][]byte       // the talkers' Opus packets
	Known  map[string]int // the index in Frames of each packet, by its content
	Talker [2]*Console
	Ear    [2]*Console // the listeners
	Phones [2]*telephones.Handset
	Bursts []fusion.ID // heard live at both sites
	Notes  map[fusion.ID]string
	tries  int // failed attempts to connect a console
}

const (
	BurstTime    = 2.0 // in s
	consoleTries = 200 // a node may not know a new user yet
)

func (d *Drill) NewTwoSiteTalk(ctx context.Context, u *SitePair, r SiteLink) (*TwoSiteTalk, error) {
	s := &TwoSiteTalk{Drill: d, Pair: u, Link: r, Notes: make(map[fusion.ID]string)}
	var err error
	if s.Frames, s.Known, err = d.Packets(BurstTime * 8); err != nil {
		return nil, err
	}
	for i, x := range u.Sites {
		if err := s.connectPeople(ctx, i, x); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// connectPeople connects the people of one site: a talker at its last node, a listener and a telephone at its
// first.
func (s *TwoSiteTalk) connectPeople(ctx context.Context, i int, x *site.Site) error {
	first, last := x.Nodes[0], x.Nodes[len(x.Nodes)-1]
	people := []struct {
		name     string
		local    uint16
		node     *site.Node
		consoles *[2]*Console
	}{
		{"talker", 121, last, &s.Talker},
		{"listener", 122, first, &s.Ear},
	}
	for _, p := range people {
		a, err := AddUser(ctx, first.Server, first.Admin(), p.name, fusion.NewNumber(s.Pair.number(i), p.local),
			fusion.UnitRole)
		if err != nil {
			return err
		}
		c, err := s.console(ctx, p.node, a)
		if err != nil {
			return err
		}
		p.consoles[i] = c
	}
	a, err := AddPhone(ctx, first.Admin(), "值班电话", fusion.NewNumber(s.Pair.number(i), 811))
	if err != nil {
		return err
	}
	return s.connectTelephone(ctx, i, first, a)
}

func (s *TwoSiteTalk) console(ctx context.Context, n *site.Node, a peer.Account) (*Console, error) {
	var c *Console
	var last error
	err := n.Site().Await(ctx, "a console at "+n.ID, func() bool { // the node may not know the user yet
		if c, last = s.Drill.OpenConsoleAt(ctx, n, s.Pair.Group, a); last != nil {
			s.tries++
		}
		return last == nil || s.tries > consoleTries
	})
	if err := errors.Join(err, last); err != nil {
		return nil, err
	}
	s.Drill.AtEnd(c.Close)
	c.ListenFor(s.Known)
	return c, nil
}

func (s *TwoSiteTalk) connectTelephone(ctx context.Context, i int, n *site.Node, a peer.Account) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	s.Phones[i], err = telephones.Connect(ctx, n.SIP, s.Pair.Group.String(),
		telephones.Config{Local: load.Address(3100 + i), User: a.User, Password: a.Password})
	if err == nil {
		s.Drill.AtEnd(s.Phones[i].Close)
	}
	return err
}

// AwaitLive waits until each site reports that it hears the other one live.
func (s *TwoSiteTalk) AwaitLive(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return s.Pair.Sites[0].Await(ctx, "the sites to hear each other live", func() bool {
		for i := range 2 {
			live := false
			for _, n := range s.Pair.Sites[i].Nodes { // only the node with the link reports it
				list, err := s.Pair.statesAt(ctx, i, n)
				answered := err == nil && len(list) == 1
				if answered && list[0].Live && list[0].LiveGroups > 0 {
					live = true
				}
			}
			if !live {
				return false
			}
		}
		return true
	})
}

// Ask has the talker of a site request the floor, and returns the first of the wanted answers.
func (s *TwoSiteTalk) Ask(ctx context.Context, i int, emergency bool,
	want ...talk.Kind) (talk.Indication, time.Duration, error) {
	return s.Talker[i].Ask(ctx, sdk.Press{Precedence: new(fusion.Routine), Emergency: emergency}, 5*time.Second,
		want...)
}

// Press has the talker of a site get the floor. It waits in the queue if there is one.
func (s *TwoSiteTalk) Press(ctx context.Context, i int) error {
	const emergency = false
	_, _, err := s.Ask(ctx, i, emergency, talk.Granted)
	return err
}

// Speak has the talker of a site send n packets, and returns when each was sent.
func (s *TwoSiteTalk) Speak(i, n int) []time.Time { return s.Talker[i].Speak(s.Frames, n, nil) }

// SpeakAside has the talker of a site speak in the background. The returned function waits for the end.
func (s *TwoSiteTalk) SpeakAside(i int, length time.Duration) (wait func()) {
	var speaking sync.WaitGroup
	speaking.Go(func() { s.Speak(i, int(length/FrameTime)) })
	return speaking.Wait
}

// Burst has the talker of a site say n packets while all listen, and gives the last ones time to arrive. It
// returns when each was sent.
func (s *TwoSiteTalk) Burst(ctx context.Context, i, n int, drainTime time.Duration) ([]time.Time, error) {
	s.Listen()
	if err := s.Press(ctx, i); err != nil {
		return nil, err
	}
	sent := s.Speak(i, n)
	return sent, errors.Join(s.Talker[i].Roamer.Release(ctx), Pause(ctx, drainTime))
}

// Release has the talkers of both sites release the floor.
func (s *TwoSiteTalk) Release(ctx context.Context) error {
	return errors.Join(s.Talker[0].Roamer.Release(ctx), s.Talker[1].Roamer.Release(ctx))
}

// Listen has all consoles forget what they have heard, and note the packets that arrive from now on.
func (s *TwoSiteTalk) Listen() {
	for i := range 2 {
		s.Talker[i].ListenFor(s.Known)
		s.Ear[i].ListenFor(s.Known)
	}
}
