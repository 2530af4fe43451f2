package api

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/internal/admission"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// loneStatusEvery is how often a node without others works out its status, if its problems stay the same.
const loneStatusEvery = 2 * time.Second

// broadcastStatus sends the node's status regularly, and at once when something has become better or worse.
func (h *hub) broadcastStatus(ctx context.Context) {
	var sentAt, lookedAt time.Time
	sentTroubles, seenProblems := "", 0
	for range jobs.Every(ctx, 500*time.Millisecond) {
		h.storm.overload.Note(admission.Backlog())
		if h.len() == 0 {
			h.status.Store(nil)
			sentAt, lookedAt = time.Time{}, time.Time{}
			continue
		}
		// A lone node has no quorum or other nodes to lose, so only its problems are worth looking at so often.
		problems := h.problemCount()
		if h.onlyNode.Load() && problems == seenProblems && time.Since(lookedAt) < loneStatusEvery {
			continue
		}
		lookedAt, seenProblems = time.Now(), problems
		st := h.nodeStatus.current()
		h.onlyNode.Store(len(st.Nodes) <= 1)
		troubles := fmt.Sprint(st.Degraded, st.Problems)
		if time.Since(sentAt) < statusPeriod && troubles == sentTroubles {
			continue
		}
		sentAt, sentTroubles = time.Now(), troubles
		h.publishStatus(h.encodeStatus(st))
	}
}

func (h *hub) problemCount() int {
	if list := h.problems; list != nil {
		return len(list())
	}
	return 0
}

// encodedStatus is a status message, encoded once for many clients.
type encodedStatus struct {
	full    []byte // for callers who may see the status
	reduced []byte // for all others: everybody may know that something is wrong
	digest  string // the troubles and the nodes; an idle client gets the status only when this changes
}

func (h *hub) currentStatus() *encodedStatus { return h.encodeStatus(h.nodeStatus.current()) }

func (h *hub) encodeStatus(st wire.Status) *encodedStatus {
	reduced := wire.Status{Node: st.Node, Version: st.Version, Time: st.Time, Leader: st.Leader, Quorum: st.Quorum,
		Degraded: st.Degraded, Nodes: st.Nodes}
	if st.Problems.Count > 0 {
		reduced.Problems = wire.ProblemSummary{Count: st.Problems.Count, Urgent: st.Problems.Urgent, Kinds: []string{}}
	}
	n := &encodedStatus{digest: strings.Join(st.Degraded, "\n")}
	for _, x := range st.Nodes {
		n.digest += fmt.Sprintln(x.URL, x.Down)
	}
	var errs [2]error
	n.full, errs[0] = encodeFrame(statusFrame{"status", st})
	n.reduced, errs[1] = encodeFrame(statusFrame{"status", reduced})
	if err := errors.Join(errs[:]...); err != nil {
		h.log.Error("status not sent", "error", err)
		return nil
	}
	return n
}

func (n *encodedStatus) frame(c *dispatch.Actor) []byte {
	if c.May(identity.SeeStatus) {
		return n.full
	}
	return n.reduced
}

// publishStatus leaves out the clients that want only their own concerns, unless something has changed for them.
func (h *hub) publishStatus(st *encodedStatus) {
	to := fullClients
	if old := h.status.Swap(st); st != nil && (old == nil || old.digest != st.digest) {
		to = allClients
	}
	for _, c := range h.subscriptions.of(topic{class: to}) {
		c.live.status(st)
	}
}
