package notify

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// attempt is a text, call, announcement or publication that this node has claimed.
type attempt struct {
	id         fusion.ID
	means      state.Medium
	via        string // the gateway, outlet or group; for a call "mobile" or "extension"
	notice     state.Notice
	unit       fusion.Number // 0 for an announcement or a publication
	drop       context.CancelFunc
	answered   atomic.Bool
	handedOver bool // a dispatcher was asked to take the call
}

// result is how an attempt ended.
type result struct {
	outcome    state.AttemptEnd
	reason     string // the code of a failure, which pages translate
	detail     string
	references []string
}

// resultOf returns the outcome success if err is nil. Otherwise the attempt has failed, or is postponed if
// the error is temporary.
func resultOf(success state.AttemptEnd, err error) result {
	if err == nil {
		return result{outcome: success}
	}
	r := result{outcome: state.AttemptFailed, reason: Label(fusion.ReasonOf(err)), detail: Label(fusion.DetailOf(err))}
	if fusion.FaultOf(err) == fusion.Busy || fusion.FaultOf(err) == fusion.CutOff {
		r.outcome = state.AttemptPostponed
	}
	return r
}

// start makes an attempt in the background, and records its outcome.
func (s *Sender) start(ctx context.Context, a *attempt, limit time.Duration, do func(context.Context) result) {
	attemptCtx, drop := context.WithCancel(ctx)
	a.drop = drop
	s.mu.Lock()
	s.running[a.id] = a
	s.mu.Unlock()
	s.attempts.Go(func() {
		defer drop()
		limitedCtx, cancel := context.WithTimeout(attemptCtx, limit)
		r := do(limitedCtx)
		cancel()
		succeeded := slices.Contains([]state.AttemptEnd{state.AttemptSent, state.AttemptAnswered, state.AttemptConfirmed, state.AttemptTakenOver}, r.outcome)
		switch {
		case !succeeded && ctx.Err() != nil:
			r.outcome, r.reason, r.detail = state.AttemptInterrupted, "", ""
		case !succeeded && attemptCtx.Err() != nil:
			r.outcome, r.reason, r.detail = state.AttemptDropped, "", ""
		}
		s.persist(ctx, func(ctx context.Context) error { return s.recordOutcome(ctx, a, r) })
		s.mu.Lock()
		delete(s.running, a.id)
		s.stats.note(a.means, r.outcome)
		s.mu.Unlock()
		jobs.Poke(s.wakeRounds)
	})
}

func (s *Sender) recordOutcome(ctx context.Context, a *attempt, r result) error {
	if toPerson := a.unit != 0; toPerson {
		return s.findings.Add(ctx, state.Finding{Notice: a.notice.ID, Unit: a.unit, What: state.FoundEnded,
			Attempt: a.id, Outcome: r.outcome, Note: r.detail, Reason: r.reason})
	}
	return s.write(ctx, command.NoticeOutlet, state.OutletStep{Notice: a.notice.ID, References: r.references,
		Attempt: state.Attempt{ID: a.id, Means: a.means, Via: a.via, Node: s.deps.Node, Outcome: r.outcome,
			Detail: r.detail, Reason: r.reason}})
}

// persist tries a write until the record takes or refuses it. When the node stops, it tries once more.
func (s *Sender) persist(ctx context.Context, write func(context.Context) error) {
	const finalTimeout = 3 * time.Second
	for ctx.Err() == nil {
		err := write(ctx)
		if fault := fusion.FaultOf(err); err == nil || fault == fusion.BadRequest || fault == fusion.NotFound {
			return
		}
		jobs.Pause(ctx, roundEvery)
	}
	finalCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finalTimeout)
	defer cancel()
	if err := write(finalCtx); err != nil {
		s.deps.Log.Warn("evidence of a warning is lost since this node stops", "error", err)
	}
}

// claim asks the record to assign texts or calls to this node, and returns the IDs of those that it got.
func (s *Sender) claim(ctx context.Context, notice *openNotice, means state.Medium, items []state.Claim) (map[fusion.ID]bool, error) {
	if err := s.write(ctx, command.NoticeClaim,
		state.Claims{Notice: notice.ID, Node: s.deps.Node, Means: means,
			Lines: s.callLimit, Items: items}); err != nil {
		return nil, err
	}
	claimed := make(map[fusion.ID]bool)
	return claimed, s.deps.Record.View(func(v *state.View) error {
		for _, c := range items {
			r, _, err := v.Recipient(notice.ID, s.site, c.Unit)
			if err != nil {
				return err
			}
			if a := r.Last(means); a.ID == c.Attempt && a.UnderWay() {
				claimed[a.ID] = true
			}
		}
		return nil
	})
}

func (s *Sender) ownAttempts() (list []*attempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.running {
		list = append(list, a)
	}
	return list
}

// supervise drops attempts that aren't needed any more, and hands calls to the dispatchers who take them.
func (s *Sender) supervise(ctx context.Context) {
	for _, a := range s.ownAttempts() {
		i := slices.IndexFunc(s.notices, func(l *openNotice) bool { return l.ID == a.notice.ID })
		ended := i < 0
		switch {
		case a.means == state.ByOutlet: // a publication must finish, or we wouldn't know what to withdraw
		case ended && (a.notice.Kind.Warns() || !a.answered.Load()): // an answered call may finish, unless it warns
			a.drop()
		case !ended && a.means == state.ByCall && !s.notices[i].catchingUp:
			s.superviseCall(ctx, a, s.notices[i].byUnit[a.unit])
		}
	}
}

func (s *Sender) superviseCall(ctx context.Context, a *attempt, p *person) {
	switch {
	case p == nil:
	// The record no longer has this call under way, or the person needs no call and hasn't picked up.
	case p.call.ID != a.id || !p.call.UnderWay(), p.Settled() && !a.answered.Load():
		a.drop()
	case p.takenByDispatcher() && !a.handedOver:
		a.handedOver = true
		by := p.Taken
		s.attempts.Go(func() {
			if err := s.deps.Means.Caller.TakeOver(ctx, a.id, by.By, by.Unit); err != nil {
				s.deps.Log.InfoContext(ctx, "a call can't be handed over, so it ends and the dispatcher can dial",
					"user", by.By, "error", err)
				a.drop()
			}
		})
	}
}

// deadAfter is how long a node must be out of reach before its attempts are given up.
const deadAfter = 10 * time.Second

// orphaned reports whether nobody will end an attempt: this node has forgotten it, or its node is dead. It also notes
// when a node was first missed. Only the leader declares another node dead.
func (s *Sender) orphaned(id fusion.ID, node string) bool {
	if node == s.deps.Node {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.running[id] == nil
	}
	if s.deps.Alive(node) {
		return false
	}
	if _, watched := s.unreachableSince[node]; !watched {
		s.unreachableSince[node] = time.Now()
	}
	return s.deps.Leads() && time.Since(s.unreachableSince[node]) >= deadAfter
}

// releaseOrphans ends the orphaned texts and calls, so that they are tried again.
func (s *Sender) releaseOrphans(ctx context.Context) error {
	for node := range s.unreachableSince {
		if s.deps.Alive(node) {
			delete(s.unreachableSince, node)
		}
	}
	// Calls of ended notices count too, since they keep a line and a person busy.
	open, err := state.Look(s.deps.Record, (*state.View).NoticeCalls)
	for _, notice := range s.notices {
		for _, p := range notice.people {
			if p.text.UnderWay() {
				open = append(open, state.NoticeCall{Notice: notice.ID, Unit: p.Unit, Node: p.text.Node,
					Attempt: p.text.ID})
			}
		}
	}
	var found []state.Finding
	for _, c := range open {
		if s.orphaned(c.Attempt, c.Node) {
			found = append(found, state.Finding{Notice: c.Notice, Unit: c.Unit, What: state.FoundEnded, Attempt: c.Attempt, Outcome: state.AttemptInterrupted})
		}
	}
	if err != nil {
		return err
	}
	return s.commitFindings(ctx, found)
}

// commitFindings commits findings, and returns when this node has applied them.
func (s *Sender) commitFindings(ctx context.Context, found []state.Finding) error {
	for chunk := range slices.Chunk(found, state.MaxFindings) {
		if err := s.write(ctx, command.NoticeFind, state.Findings{Items: chunk}); err != nil {
			return err
		}
	}
	return nil
}

// commitAsync commits a finding that a gateway reports by a callback, which must not wait.
func (s *Sender) commitAsync(ctx context.Context, f state.Finding) {
	s.asyncCommits.Go(func() { s.persist(ctx, func(ctx context.Context) error { return s.findings.Add(ctx, f) }) })
}
