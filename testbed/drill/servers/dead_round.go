package servers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/linear"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// A death is one kind of fault. Its flags say who the victim is (leader, talker), how it fails (link: cut;
// disk: hung; silent: frozen; otherwise killed), and whether the site then needs an election. t.gaps collects
// the interruptions by kind; own means that the listener's node died.

// scene is the arrangement of people and nodes when a server dies.
type scene struct {
	victim, talkerNode *site.Node
	talker             *harness.Console
	rival              *harness.Console // also requests the floor, from a node that survives
	listeners          []*harness.Console
	phones             []*phone
}

const (
	listenersEach = 2               // at each node
	dieAfter      = 2 * time.Second // of speech
)

// play lets one server die while somebody talks.
func (t *deathDrill) play(ctx context.Context, fault death) error {
	leader, err := t.awaitRecovery(ctx)
	if err != nil {
		return err
	}
	sc := t.chooseNodes(fault, leader)
	defer sc.close()
	if err := t.connectAll(ctx, sc); err != nil {
		return err
	}
	t.drill.Say("%s: %s; the talker is at %s", fault.what, sc.victim.ID, sc.talkerNode.ID)
	hold, request, err := t.press(ctx, sc.talker)
	if err != nil {
		return fmt.Errorf("the talker: %w", err)
	}
	var died time.Time
	var undo func(context.Context) error
	var injectErr error
	commit := make(chan time.Duration, 1)
	sentBeforeDeath := t.speak(sc.talker, func() {
		died = time.Now()
		if fault.election && !fault.disk {
			go t.firstCommit(ctx, sc.victim, died, commit)
		}
		undo, injectErr = t.injectFault(ctx, fault, sc.victim, sc.talkerNode)
		if fault.disk { // the victim goes on committing until its disk hangs
			died = time.Now()
			go t.firstCommit(ctx, sc.victim, died, commit)
		}
		if injectErr == nil {
			for _, p := range sc.phones {
				p.noteDeath(died)
			}
		}
	})
	ended := time.Now()
	if injectErr != nil {
		return injectErr
	}
	t.endHold(ctx, fault, sc, hold, request)
	harness.Sleep(ctx, 300*time.Millisecond) // for the last packets
	t.measure(fault, sc, died, ended, sentBeforeDeath)
	if fault.election {
		select {
		case took := <-commit:
			t.gaps.commit = append(t.gaps.commit, took.Seconds()*1000)
			t.drill.Say("  first commit after %.0f ms", took.Seconds()*1000)
		case <-time.After(rejoinLimit):
			return errors.New("nothing was accepted any more")
		}
	}
	return undo(context.WithoutCancel(ctx))
}

// chooseNodes chooses the victim and the talker's node. When a link is cut, the talker is at the leader, so
// that speech and floor both lose their direct route.
func (t *deathDrill) chooseNodes(fault death, leader *site.Node) *scene {
	others := t.site.Others(leader)
	sc := &scene{victim: others[0], talkerNode: leader}
	if fault.leader {
		sc.victim, sc.talkerNode = leader, others[0]
	}
	if fault.talker {
		sc.talkerNode = sc.victim
	}
	return sc
}

// connectAll connects all consoles and telephones.
func (t *deathDrill) connectAll(ctx context.Context, sc *scene) error {
	var mu sync.Mutex
	var connecting errgroup.Group
	connect := func(n *site.Node, who string, store func(*harness.Console)) {
		connecting.Go(func() error {
			c, err := t.drill.OpenConsoleAt(ctx, n, harness.Local(1), t.users[who])
			if err == nil {
				c.ListenFor(t.packetIndex)
				mu.Lock()
				defer mu.Unlock()
				store(c)
			}
			return err
		})
	}
	connect(sc.talkerNode, "talker", func(c *harness.Console) { sc.talker = c })
	if i := slices.IndexFunc(t.site.Nodes, func(n *site.Node) bool { return n != sc.victim && n != sc.talkerNode }); i >= 0 {
		connect(t.site.Nodes[i], "rival", func(c *harness.Console) { sc.rival = c })
	}
	for _, n := range t.site.Nodes {
		for range listenersEach {
			connect(n, "listener", func(c *harness.Console) { sc.listeners = append(sc.listeners, c) })
		}
	}
	if err := connecting.Wait(); err != nil {
		return err
	}
	for i := range t.site.Nodes {
		p := &phone{account: t.phones[i], node: i, nodes: t.site.Nodes}
		if err := p.call(ctx); err != nil {
			t.drill.Check("a telephone calls the group at "+t.site.Nodes[i].ID, "answered", err.Error(), false)
			continue
		}
		sc.phones = append(sc.phones, p)
	}
	return nil
}

func (sc *scene) close() {
	for _, c := range append(sc.listeners, sc.talker, sc.rival) {
		if c != nil {
			c.Close()
		}
	}
	for _, p := range sc.phones {
		p.close()
	}
}

// The clients' numbers in deathDrill.floor, the history of grants that is checked for two holders at once.
const (
	talkerClient = 0
	rivalClient  = 1
)

// press requests the floor and waits for the grant. It returns the grant's entry in the history.
func (t *deathDrill) press(ctx context.Context, c *harness.Console) (*linear.Hold, fusion.ID, error) {
	request := sdk.NewID()
	granted := t.floor.Take(talkerClient, harness.Local(1).String(), request.String())
	if _, _, err := c.Ask(ctx, sdk.Press{Request: request}, 3*time.Second, talk.Granted); err != nil {
		return nil, request, err
	}
	t.grants++
	return granted(), request, nil
}

// speak sends the speech, and calls die after dieAfter. It returns how many packets were sent until then.
func (t *deathDrill) speak(c *harness.Console, die func()) (before int) {
	before = int(dieAfter / harness.FrameTime)
	var dying sync.WaitGroup
	c.Speak(t.frames, len(t.frames), func(k int) bool {
		if k == before {
			dying.Go(die)
		}
		return false // never stop early
	})
	dying.Wait()
	return before
}

// firstCommit measures how long it takes until a surviving node has a new message in the site's record. A
// message that a node only holds, without a leader, doesn't count.
func (t *deathDrill) firstCommit(ctx context.Context, victim *site.Node, died time.Time, took chan<- time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, rejoinLimit)
	defer cancel()
	for _, n := range t.site.Others(victim) {
		go func() {
			for ctx.Err() == nil {
				id := sdk.NewID()
				m, err := delivery.Post(ctx, n.Admin(), id,
					wire.MessageRequest{To: []fusion.Number{harness.Local(1)}, Text: "演练 " + id.String()})
				if err == nil && replicated(m) {
					harness.Offer(took, time.Since(died)) // another node may have been first
					return
				}
			}
		}()
	}
	<-ctx.Done()
}

// endHold has the rival request the floor while the talker has it, then the talker release it. The rival must
// get it only then. A talker whose node died may have lost it.
func (t *deathDrill) endHold(ctx context.Context, fault death, sc *scene, talkerHold *linear.Hold, request fusion.ID) {
	talkerNodeDied := sc.talkerNode == sc.victim && !fault.disk
	stillHolds := !talkerNodeDied
	if talkerNodeDied {
		t.gaps.died++
		for { // The talker still holds the floor if its new node has granted the same request again.
			i, err := sc.talker.Await(ctx, 100*time.Millisecond, talk.Granted)
			if err != nil {
				break
			}
			stillHolds = stillHolds || i.Request == request
		}
		if stillHolds {
			t.gaps.continued++
		}
	}
	rivalID := sdk.NewID()
	noteGrant := t.floor.Take(rivalClient, harness.Local(1).String(), rivalID.String())
	if _, err := sc.rival.Roamer.Press(ctx,
		sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(harness.Local(1))}, Request: rivalID}); err != nil {
		t.drill.Say("  the rival: %v", err)
	}
	var rivalHold *linear.Hold
	if stillHolds {
		if _, err := sc.rival.Await(ctx, 400*time.Millisecond, talk.Granted); err == nil {
			rivalHold = noteGrant() // too early: the history now has two holders
		}
		talkerHold.Releasing() // the talker has held the floor at least until now
	}
	err := sc.talker.Roamer.Release(ctx)
	if stillHolds && err == nil {
		talkerHold.Ended()
	} else {
		talkerHold.Lost() // the history doesn't know when the hold ended
	}
	if rivalHold == nil {
		if _, err := sc.rival.Await(ctx, 3*time.Second, talk.Granted); err != nil {
			t.drill.Say("  the rival was not granted the floor: %v", err)
			return
		}
		rivalHold = noteGrant()
	}
	t.grants++
	rivalHold.Releasing()
	if sc.rival.Roamer.Release(ctx) == nil {
		rivalHold.Ended()
	} else {
		rivalHold.Lost()
	}
}

// measure evaluates what each listener and telephone heard. before is the number of packets sent before the
// death. If a third node died, not the listener's or the talker's, only lost packets count as a gap.
func (t *deathDrill) measure(fault death, sc *scene, died, ended time.Time, before int) {
	ms := func(d time.Duration) float64 { return max(0, d.Seconds()*1000) }
	line := ""
	for _, c := range sc.listeners {
		silence, missing := ms(c.Silence(died.Add(-100*time.Millisecond), ended)), c.Missing(len(t.frames))
		line += fmt.Sprintf(" %s:%.0f/%d", c.Home.ID, silence, missing)
		if missing > 0 && c.Home != sc.victim && sc.talkerNode != sc.victim {
			t.drill.Say("  a listener at %s: %s", c.Home.ID, c.Events())
		}
		g := &t.gaps
		switch {
		case fault.link:
			g.link = append(g.link, silence)
		case fault.disk:
			g.disk = append(g.disk, silence)
		case fault.silent && (sc.talkerNode == sc.victim || c.Home == sc.victim):
			g.silent = append(g.silent, silence)
		case fault.silent:
			g.other = append(g.other, float64(missing)*ms(harness.FrameTime))
		case sc.talkerNode == sc.victim:
			g.ownTalker = append(g.ownTalker, silence)
		case c.Home == sc.victim:
			g.own = append(g.own, silence)
		default:
			g.other = append(g.other, float64(missing)*ms(harness.FrameTime))
		}
	}
	t.drill.Say("  %s died; the talker: %s", died.Format("05.000"), sc.talker.Events())
	t.drill.Say("  longest silence in ms / packets missing:%s (%d packets before)", line, before)
	if fault.link || fault.disk {
		return // the victim still runs, so its telephone has no need to move
	}
	for _, p := range sc.phones {
		if t.site.Nodes[p.firstNode] == sc.victim {
			if back, redialled, ok := p.recovery(); ok {
				t.gaps.phone = append(t.gaps.phone, back.Seconds())
				if redialled {
					t.gaps.redialled++
				}
				t.drill.Say("  its telephone is back after %.1f s; it called again: %v", back.Seconds(), redialled)
			} else {
				t.drill.Check("a telephone comes back", "at another node", "not", false)
			}
		}
	}
}
