package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const (
	tendEvery = 200 * time.Millisecond
	// handInBatch is how many commands leave the outbox with one write to the disk.
	handInBatch = 64
	// maxYield is how long a hand-in delays a new command at most.
	maxYield = 250 * time.Millisecond
	// A hand-in counts as over when none of its commands has come for handInGap. The site waits maxHandInPause at most.
	handInGap      = time.Second
	maxHandInPause = 30 * time.Second
)

// tendOutbox makes this node an island when it loses its site, and hands the outbox in when there is a leader.
func (n *Node) tendOutbox(ctx context.Context) {
	var logged repeats
	ticker := jobs.NewTicker(ctx, tendEvery)
	for {
		tenure := n.tenure.current()
		if err := n.tendOnce(ctx); err != nil && ctx.Err() == nil {
			if due, _ := logged.due(fusion.ReasonOf(err), time.Now()); due {
				n.log.WarnContext(ctx, "the outbox waits", "held", n.Held(), "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-n.done:
			return
		case <-tenure.Done():
		case <-n.outbox.added:
		case <-ticker.NextIf(n.Held() > 0 || n.Alone() || n.Leader() == ""):
		}
	}
}

func (n *Node) tendOnce(ctx context.Context) error {
	defer n.takeCharge(ctx)
	if err := n.renewIfRepaired(); err != nil {
		return err
	}
	switch {
	case n.fsm.outdated():
		return nil
	case n.isCopy():
		_, err := n.handInSome(ctx)
		return err
	case n.cfg.Serves && n.hasLostLeader(takeChargeAfter):
		return n.goAlone()
	case n.Leader() == "" || (n.Held() == 0 && !n.Alone()):
		return nil
	}
	for more := true; more; {
		var err error
		if more, err = n.handInSome(ctx); err != nil {
			return err
		}
	}
	return n.reunite(ctx)
}

// reunite hands in the last commands while new ones wait, and ends the island once the site's record shows them all.
func (n *Node) reunite(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, holdAfter) // a call for help may be waiting for the lock
	defer cancel()
	if err := n.ViewCurrent(ctx, func(*state.View) error { return nil }); err != nil {
		return err // this node is still catching up
	}
	n.island.mu.Lock()
	defer n.island.mu.Unlock()
	if _, err := n.handInSome(ctx); err != nil || n.Held() > 0 {
		return err
	}
	if x := n.island.current.Load(); x != nil && x.inCharge.Load() {
		n.log.InfoContext(ctx, "the site has all that this node did alone", "for", time.Since(x.began).Round(time.Second))
	}
	n.endIsland()
	return nil
}

// handInSome proposes the oldest held commands in order, and removes them. more says that it has left some.
func (n *Node) handInSome(ctx context.Context) (more bool, _ error) {
	batch, err := n.outbox.oldest(handInBatch)
	done := 0
	for err == nil && done < len(batch) {
		if err = n.proposeHeld(ctx, batch[done].data); err == nil {
			if done++; done%2 == 0 {
				n.outbox.admitOne()
			}
		}
	}
	if removeErr := n.outbox.remove(batch[:done]); removeErr != nil {
		return false, removeErr
	}
	return len(batch) == handInBatch, err
}

// yieldToHandIn lets one new command into the outbox for two that are handed in. A busy writer would otherwise keep the
// node an island for ever, since holding is faster than replicating.
func (n *Node) yieldToHandIn(ctx context.Context) {
	if n.Held() < handInBatch/2 || n.Leader() == "" || n.cannotFollow() {
		return
	}
	select {
	case <-n.outbox.room:
	case <-time.After(maxYield):
	case <-ctx.Done():
	}
}

func (o *outbox) admitOne() {
	select {
	case o.room <- struct{}{}:
	default:
	}
}

// ProposeSaved proposes a command that was accepted earlier, by an outbox or before a recovery. It does so even if
// too few disks have the command's files: the other nodes fetch them later, and the words must not wait for them.
func (n *Node) ProposeSaved(ctx context.Context, cmd command.Command) (state.Result, error) {
	data, err := n.prepare(&cmd)
	if err != nil {
		return state.Result{}, err
	}
	return n.proposeSaved(ctx, cmd, data)
}

func (n *Node) proposeSaved(ctx context.Context, cmd command.Command, data []byte) (state.Result, error) {
	if err := n.spreadFiles(ctx, cmd); err != nil {
		n.log.WarnContext(ctx, "a command that was accepted earlier names a file that too few disks have",
			"id", cmd.ID.String(), "error", err)
	}
	if n.cfg.Peers == nil {
		return n.apply(ctx, data)
	}
	return n.routeHeld(ctx, data)
}

// isFinalRefusal reports whether proposing the same command again would fail in the same way.
func isFinalRefusal(err error) bool {
	fault := fusion.FaultOf(err)
	return fault == fusion.BadRequest || fault == fusion.NotAllowed || fault == fusion.Conflict
}

// proposeHeld proposes one held command. It returns an error only if the command must stay in the outbox.
func (n *Node) proposeHeld(ctx context.Context, data []byte) error {
	cmd, _ := command.Decode(data) // the site refuses a command that can't be read
	res, err := n.proposeSaved(ctx, cmd, data)
	if err != nil && !isFinalRefusal(err) {
		return err
	}
	if err == nil {
		err = res.Err()
	}
	switch {
	case cmd.Type == command.RelayTake && !n.isCopy():
		return n.proposeUntaken(ctx, cmd)
	case err == nil || rulebook.Current.ClassOf(cmd) == apply.FollowUp:
		return nil
	}
	return n.reportRefusal(ctx, cmd, err)
}

// proposeUntaken proposes one by one the letters for which a command had no room. Their authors have been
// acknowledged, and won't send them again.
func (n *Node) proposeUntaken(ctx context.Context, cmd command.Command) error {
	var x state.RelayTaking
	if command.Unmarshal(cmd.Payload, &x) != nil {
		return nil
	}
	err := n.viewCommitted(func(v *state.View) (err error) {
		x, err = v.Untaken(x)
		return err
	})
	for i := 0; i < len(x.Letters) && err == nil; i++ {
		one := state.RelayTaking{From: x.From, Letters: x.Letters[i : i+1]}
		if cmd, err = n.Command(cmd.Type, fusion.ID{}, cmd.By, one); err == nil {
			_, err = n.ProposeSaved(ctx, cmd)
		}
	}
	if isFinalRefusal(err) {
		return nil
	}
	return err
}

// WatchRefusals calls tell with each held command that the site refuses after all. tell must not block.
func (n *Node) WatchRefusals(tell func(cmd command.Command, reason string)) (cancel func()) {
	if n.outbox == nil {
		return func() {}
	}
	return n.outbox.refusals.Add(&n.outbox.mu, tell)
}

// reportRefusal tells of a command that this node had accepted, and that the site has refused for good.
func (n *Node) reportRefusal(ctx context.Context, cmd command.Command, cause error) error {
	// An alert must not be lost, so a refused one is proposed again with fewer details.
	if err := n.retryIfAlert(ctx, cmd); err != nil {
		return err
	}
	n.outbox.mu.Lock()
	watchers := slices.Collect(n.outbox.refusals.All)
	n.outbox.mu.Unlock()
	for _, tell := range watchers {
		tell(cmd, fusion.ReasonOf(cause))
	}
	n.log.ErrorContext(ctx, "what was held here was refused by the site", "id", cmd.ID.String(), "by", cmd.By,
		"error", cause)
	if n.isCopy() { // it can't write to the site's audit chain
		return nil
	}
	audit, err := n.Command(command.AuditAdd, cmd.ID.Derive("refused"), "system", state.Audit{
		By: cmd.By, Action: "outbox.refused", Target: cmd.ID.String(), Result: fusion.ReasonOf(cause),
		From: n.cfg.NodeID, Detail: fmt.Sprintf("type %d", cmd.Type),
	})
	if err == nil {
		_, err = n.ProposeSaved(ctx, audit)
	}
	return err
}

// handIn tells from the log whether a node is handing in its outbox. Meanwhile the record may have a warning, and not
// yet the texts that were sent for it. So the site waits with its own steps.
type handIn struct {
	mu          sync.Mutex
	first, last time.Time // when its commands were applied here
}

func (h *handIn) note(now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if now.Sub(h.last) > handInGap {
		h.first = now
	}
	h.last = now
}

// pause returns how long the site's steps must still wait, unless more is handed in.
func (h *handIn) pause(now time.Time) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if now.Sub(h.last) >= handInGap {
		return 0
	}
	return max(min(handInGap-now.Sub(h.last), maxHandInPause-now.Sub(h.first)), 0)
}

// await waits until the site's steps may go on.
func (h *handIn) await(ctx context.Context) error {
	for pause := h.pause(time.Now()); pause > 0; pause = h.pause(time.Now()) {
		if !jobs.Pause(ctx, pause) {
			return fmt.Errorf("propose: %w", ctx.Err())
		}
	}
	return nil
}
