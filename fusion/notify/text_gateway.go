package notify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	textPatience = 15 * time.Second // then a text is withdrawn, if another gateway can do better
	promptWithin = 5 * time.Second  // a gateway that takes a text in this time has no queue
	maxRefusals  = 8                // in a row; then a notice's texts go by other gateways
	probeEvery   = 2 * time.Second  // a gateway that refuses gets one text this often
	maxBackoff   = 10 * time.Second
)

// ErrTooSlow is the cause with which a text's context ends when another gateway takes over.
var ErrTooSlow = fusion.E(fusion.Busy, "text_too_slow", "the gateway hasn't taken the text in %v", textPatience)

// NumberLimited is the reason of a Texter's error if a number has got too many texts lately. Only that number's text
// waits, for the NumberPause that is the error's cause.
const NumberLimited = "sms_number_limit"

// NumberPause is how long an operator takes no further text for a number.
type NumberPause time.Duration

func (p NumberPause) Error() string {
	return fmt.Sprintf("the number waits %.0f s", time.Duration(p).Seconds())
}

// numberPause returns a gateway's NumberPause. If another node has met the limit, it is taken to be a minute.
func (s *Sender) numberPause(gateway string) time.Duration {
	if pause, ok := s.numberPauses.Load(gateway); ok {
		return pause.(time.Duration)
	}
	return time.Minute
}

// gateway is the state of a Texter at this node. Sender.mu guards it.
type gateway struct {
	sending     int
	backoff     time.Duration // grows while the gateway is busy or cut off
	pausedUntil time.Time
	progressAt  time.Time // when it last took or refused a text, or ceased to be idle
	prompt      bool      // it took its last text within promptWithin
	// refusals are counted by notice, since an operator may refuse one wording or template and take others.
	refusals map[fusion.ID]refusals
}

type refusals struct {
	inARow  int
	triedAt time.Time
}

func (g *gateway) hangs() bool { return g.sending > 0 && time.Since(g.progressAt) >= textPatience }

func (g *gateway) works(notice fusion.ID) bool {
	return g.backoff == 0 && !g.hangs() && g.refusals[notice].inARow < maxRefusals
}

// wantsProbe reports whether a gateway that doesn't work should get one text, to see whether it has recovered.
func (g *gateway) wantsProbe(notice fusion.ID) bool {
	if g.backoff > 0 || g.hangs() {
		return g.sending == 0
	}
	return time.Since(g.refusals[notice].triedAt) >= probeEvery
}

func (g *gateway) begin(notice fusion.ID) {
	if g.sending == 0 {
		g.progressAt = time.Now()
	}
	g.sending++
	g.refusals[notice] = refusals{g.refusals[notice].inARow, time.Now()}
}

// end notes how a text ended. A postponed text pauses the whole gateway; a refused one counts only for its notice.
func (g *gateway) end(notice fusion.ID, outcome state.AttemptEnd, took time.Duration) {
	g.sending--
	g.prompt = outcome == state.AttemptSent && took < promptWithin
	switch outcome {
	case state.AttemptPostponed:
		if !time.Now().Before(g.pausedUntil) {
			g.backoff = min(max(2*g.backoff, time.Second), maxBackoff)
			g.pausedUntil = time.Now().Add(g.backoff)
		}
		return
	case state.AttemptSent:
		delete(g.refusals, notice)
	default:
		g.refusals[notice] = refusals{g.refusals[notice].inARow + 1, time.Now()}
	}
	g.backoff, g.progressAt = 0, time.Now()
}

// sendOrWithdraw sends a text, but gives up on a slow gateway if another one can take over.
func (s *Sender) sendOrWithdraw(ctx context.Context, notice fusion.ID, t plannedText) error {
	ctx, withdraw := context.WithCancelCause(ctx)
	defer withdraw(nil)
	s.attempts.Go(func() {
		for wait := textPatience; len(t.others) > 0 && jobs.Pause(ctx, wait); wait = roundEvery {
			if s.canTakeOver(notice, t) {
				withdraw(ErrTooSlow)
			}
		}
	})
	err := t.texter.Send(ctx, t.Text)
	if err != nil && errors.Is(context.Cause(ctx), ErrTooSlow) {
		// This error postpones the text instead of failing it, since the text may have left.
		return ErrTooSlow
	}
	return err
}

// canTakeOver reports whether a waiting text is better off at another gateway. It never moves between two
// queues that both advance, such as those of two modems.
func (s *Sender) canTakeOver(notice fusion.ID, t plannedText) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	hangs := s.gateways[t.texter.Name()].hangs()
	return slices.ContainsFunc(s.texters(), func(other Texter) bool {
		g := s.gateways[other.Name()]
		return g != nil && slices.Contains(t.others, other.Name()) && g.works(notice) && (hangs || g.prompt)
	})
}
