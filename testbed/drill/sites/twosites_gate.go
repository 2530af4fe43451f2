package sites

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Index 0 is the province and 1 the county. Each has two consoles: s.Talker talks, s.Ear listens.
// s.Listen and ListenFor start a new count of the packets that arrive. SpeakAside speaks in the background.

// killLinkNode kills the province's node that has the link while the county talks. The province's other nodes
// must hear the county again as soon as one of them has dialled. This is tried only over the wire.
func (s *twoSiteDrill) killLinkNode(ctx context.Context, f *twoSiteFigures) error {
	if s.Link.Name != "wired" {
		return nil
	}
	linkNode := s.linkNode(ctx)
	if linkNode == nil {
		return errors.New("no node of the province has the link")
	}
	ear := s.Ear[0]
	if ear.Home == linkNode { // the listener must be at another node
		ear = s.Talker[0]
	}
	s.Listen()
	if err := s.Press(ctx, 1); err != nil {
		return err
	}
	awaitSpeech := s.SpeakAside(1, 9*time.Second)
	harness.Sleep(ctx, time.Second)
	linkNode.Kill()
	died := time.Now()
	awaitSpeech()
	gap := ear.Silence(died.Add(-200*time.Millisecond), time.Now())
	f.linkNodeGap = append(f.linkNodeGap, gap.Seconds()*1000)
	s.Drill.Say("%s: %s, which had the link, was killed; the province heard nothing of the county for %.0f ms",
		s.Link.Name, linkNode.ID, gap.Seconds()*1000)
	if err := s.Talker[1].Roamer.Release(ctx); err != nil {
		return err
	}
	if err := linkNode.Up(ctx); err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	const maxLag = 64                                          // log entries
	if err := s.Pair.Sites[0].Even(wait, maxLag); err != nil { // waits until all nodes have caught up
		return err
	}
	if err := s.AwaitLive(ctx); err != nil {
		return fmt.Errorf("after %s was killed: %w", linkNode.ID, err)
	}
	return harness.Pause(ctx, time.Second)
}

// enterLate has a person at the county join the group while the province talks.
func (s *twoSiteDrill) enterLate(ctx context.Context, f *twoSiteFigures) error {
	c, t := s.Ear[1], fusion.GroupTalk(s.Pair.Group)
	if err := s.Press(ctx, 0); err != nil {
		return err
	}
	awaitSpeech := s.SpeakAside(0, time.Duration(2+f.rounds)*time.Second)
	harness.Sleep(ctx, time.Second)
	for range f.rounds {
		if err := c.Roamer.Leave(ctx, t); err != nil {
			return err
		}
		harness.Sleep(ctx, 500*time.Millisecond)
		c.ListenFor(s.Known)
		began := time.Now()
		if _, err := c.Roamer.Join(ctx, t, false); err != nil {
			return err
		}
		harness.Sleep(ctx, 400*time.Millisecond)
		if first, ok := c.First(began); ok {
			f.lateEntry = append(f.lateEntry, first.Seconds()*1000)
		} else {
			s.Drill.Check("who comes late hears", "the other site", "nothing", false)
		}
	}
	awaitSpeech()
	if err := s.Talker[0].Roamer.Release(ctx); err != nil {
		return err
	}
	return harness.Pause(ctx, time.Second)
}

// linkNode returns the province's node that has the live link to the county.
func (s *twoSiteDrill) linkNode(ctx context.Context) *site.Node {
	for _, n := range s.Pair.Sites[0].Nodes {
		if list, err := federation.States(ctx, n); err == nil && len(list) == 1 && list[0].Live {
			return n
		}
	}
	return nil
}
