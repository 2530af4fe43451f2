package notify

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// This file makes a reach test: one test call or test text that shows whether a warning would reach a person.
// reach_queue.go decides when.

// testText says: "Test. The duty room is testing text messages. This is no warning; don't reply."
const testText = "（测试）应急值班室正在测试短信是否畅通。这不是预警，无需回复。"

// testReplyTime is how long after a test text a reply may still answer it, even if a warning's text came since.
const testReplyTime = 10 * time.Minute

// makeTest notes that a test begins, and makes it. testCtx ends with the test, and ctx with the node.
func (s *Sender) makeTest(ctx, testCtx context.Context, t state.ReachTest) (r result, via string) {
	var contact state.Contact
	awaited := false
	err := s.deps.Record.View(func(v *state.View) (err error) {
		if contact, err = v.Contact(t.Unit); err == nil && t.Means == state.ByText {
			awaited, err = s.awaitsReply(v, contact)
		}
		return err
	})
	if awaited { // a reply to the test could be mistaken for the confirmation of a notice
		return result{outcome: state.AttemptDropped, reason: "unconfirmed"}, ""
	}
	if err != nil || s.write(testCtx, command.ReachReport, t) != nil {
		return result{outcome: state.AttemptDropped, reason: "node_failed"}, ""
	}
	if t.Means == state.ByCall {
		return s.testByCall(testCtx, contact)
	}
	return s.testByText(ctx, testCtx, t, contact)
}

// awaitsReply reports whether a reply from a person's mobile could still confirm an open notice.
func (s *Sender) awaitsReply(v *state.View, c state.Contact) (bool, error) {
	owners, err1 := s.numbers.find(v, s.texters(), Person{Mobiles: c.Mobiles}.Mobile())
	open, err2 := v.OpenNotices()
	awaits := func(t sentText) bool {
		return t.to.StandIn.Open ||
			(t.to.Confirmed.At == 0 && (t.to.MustConfirm || t.to.Delivered.Means == state.ByText))
	}
	for _, unit := range append([]fusion.Number{c.Unit}, owners...) {
		texts, err := textsTo(v, unit, open)
		if err != nil || slices.ContainsFunc(texts, awaits) {
			return err == nil, err
		}
	}
	return false, cmp.Or(err1, err2)
}

// testByCall rings a person's telephones in turn, until the key is pressed.
func (s *Sender) testByCall(ctx context.Context, c state.Contact) (r result, via string) {
	r = result{outcome: state.AttemptDropped, reason: "no_way"}
	for _, digits := range s.telephones("", personWith(c)) {
		if s.deps.Means.TestCall == nil || r.outcome == state.AttemptConfirmed || ctx.Err() != nil {
			break
		}
		if lines := s.deps.Means.OutsideLines; digits != ownExtension && lines != nil && lines() <= 0 {
			return result{outcome: state.AttemptDropped, reason: "lines_busy"}, ""
		}
		callCtx, cancel := context.WithTimeout(ctx, s.cfg.Ring+maxTalkTime)
		outcome, err := s.deps.Means.TestCall(callCtx,
			Call{ID: s.deps.NewID(), Unit: c.Unit, Digits: digits, Ring: s.cfg.Ring})
		cancel()
		if r.outcome != state.AttemptAnswered || outcome == Confirmed { // only a key press beats an earlier answer
			if r, via = resultOf(state.AttemptEnd(outcome), err), "mobile"; digits == ownExtension {
				via = "extension"
			}
		}
	}
	return r, via
}

// testByText offers the text to one gateway after another, until one takes it.
func (s *Sender) testByText(ctx, testCtx context.Context, t state.ReachTest, c state.Contact) (r result, via string) {
	r = result{outcome: state.AttemptDropped, reason: "no_way"}
	testCtx, cancel := context.WithTimeout(testCtx, textTimeout)
	defer cancel()
	for _, texter := range s.texters() {
		number, _ := texter.Address(Person{Unit: c.Unit, Mobiles: c.Mobiles}, "")
		if number == "" || r.outcome == state.AttemptSent || testCtx.Err() != nil {
			continue
		}
		text := Text{ID: t.ID, To: number, Text: testText, Level: fusion.Routine, Expires: time.Now().Add(textTimeout),
			Purpose: ForCheckup}
		text.Delivered = func(ok bool) {
			report, end := t, result{outcome: state.AttemptSent}
			if report.Via, report.Arrived = texter.Name(), ok; !ok {
				end = result{outcome: state.AttemptFailed, reason: "undeliverable"}
			}
			s.asyncCommits.Go(func() { s.reportTest(ctx, report, end) })
		}
		r, via = resultOf(state.AttemptSent, texter.Send(testCtx, text)), texter.Name()
	}
	return r, via
}

// OtherTextAt returns the otherText for RepliedAfter: at, or the time of a later test text to the number. Within
// testReplyTime a test counts as the very latest text, so a reply to it confirms no warning. The exceptions are "1" and
// answers such as 已到岗 (at my post), which a test doesn't ask for.
func (s *Sender) OtherTextAt(number, text string, at time.Time) time.Time {
	said := reply.Read(text)
	aboutWarning := said.One || hasAnswer(said)
	for _, unit := range s.Owners(number) {
		tests, _ := state.Find(s.deps.Record, (*state.View).ReachTests, unit)
		for _, t := range tests {
			sent := time.UnixMilli(int64(t.Began))
			if now := s.deps.Now(); !aboutWarning && now.Sub(sent).Abs() < testReplyTime {
				sent = now
			}
			if t.Means == state.ByText && t.Began != 0 && t.Outcome != state.AttemptFailed && sent.After(at) {
				at = sent
			}
		}
	}
	return at
}
