package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// An answer is what a recipient says beyond "received": that they are at their post, need help, or have moved so many
// people (a "figure"). This file records answers that come by text or by a telephone's keys. A "row" is a person's
// entry in one notice's list of recipients.

// maxQuoted limits the octets of a text that an alert repeats.
const maxQuoted = 600

// listedPerson is a person's row in a notice.
type listedPerson struct {
	notice state.Notice
	state.Recipient
	severalCounts bool // see keepsSeveralCounts
}

func (p listedPerson) hazard() string { return p.notice.Part(p.Part).HazardName() }

func (p listedPerson) toldAt() state.Millis { return max(p.Sent.At, p.Last(state.ByText).Began) }

// answerByText records the answers in a text. Unless it names a hazard, they count for each warning that is in force
// for the writer.
func (s *Sender) answerByText(ctx context.Context, number, text string, said reply.Meaning) error {
	if !hasAnswer(said) {
		return nil
	}
	rows, err := s.rowsFor(number, said)
	if len(rows) == 0 {
		return err
	}
	if said.Distress {
		// If a real warning is in force, the call is real, though an exercise's text came later.
		p := slices.MinFunc(rows, func(a, b listedPerson) int {
			x, y := a.notice, b.notice
			return cmp.Or(firstIf(x.Exercise == "", y.Exercise == ""),
				firstIf(x.Colour.Above(y.Colour), y.Colour.Above(x.Colour)))
		})
		s.raiseHelp(p, "短信 "+Label(number)+"（未鉴权）："+fusion.Shorten(text, maxQuoted))
	}
	for _, p := range rows {
		err = cmp.Or(err, s.writeAnswer(ctx, p, statementFor(said, p, rows), state.ByText))
	}
	return err
}

// RaisesHelp reports whether Replied raises a real alert for a text: it is a plea of somebody who got a real
// warning.
func (s *Sender) RaisesHelp(number, text string) bool {
	said := reply.Read(text)
	rows, _ := s.rowsFor(number, said) // without them, Replied raises none either
	return said.Distress && slices.ContainsFunc(rows, func(p listedPerson) bool { return p.notice.Exercise == "" })
}

func hasAnswer(said reply.Meaning) bool {
	return said.Distress || said.AtPost != nil || len(said.Figures) > 0
}

func (s *Sender) rowsFor(number string, said reply.Meaning) ([]listedPerson, error) {
	units := s.Owners(number)
	return state.Look(s.deps.Record, func(v *state.View) ([]listedPerson, error) {
		return answerableRows(v, units, said.Warnings, s.deps.Now())
	})
}

// answersOutlast is how long an ended warning still takes answers, since floods and final figures come after the rain.
const answersOutlast = 24 * time.Hour

// answerableRows lists the rows that a text answers: the writer's rows in open notices, or else in the last real notice
// that has just ended. If the text names a hazard that has no open warning, that hazard's last warning is added.
func answerableRows(v *state.View, units []fusion.Number, named []reply.Warning, now time.Time) ([]listedPerson, error) {
	open, err1 := v.OpenNotices()
	rows, err2 := writerRows(v, units, open)
	if err := cmp.Or(err1, err2); err != nil {
		return rows, err
	}
	ended, err1 := justEnded(v, units, now)
	past, err2 := writerRows(v, units, ended)
	several := keepsSeveralCounts(rows, past)
	for i := range rows {
		rows[i].severalCounts = several
	}
	for _, w := range named {
		meant := warnedOf(w.Hazard)
		if i := slices.IndexFunc(past, meant); i >= 0 && !slices.ContainsFunc(rows, meant) {
			rows = append(rows, past[i])
		}
	}
	if len(rows) == 0 {
		rows = past[:min(len(past), 1)]
	}
	return rows, cmp.Or(err1, err2)
}

// justEnded lists the real notices of some people that have ended, but still take answers.
func justEnded(v *state.View, units []fusion.Number, now time.Time) (ended []fusion.ID, _ error) {
	for _, unit := range units {
		recent, err := recentNoticesOf(v, unit, now)
		for i := 0; i < len(recent) && err == nil; i++ {
			var n state.Notice
			n, err = v.Notice(recent[i])
			if n.Exercise == "" && n.Ended > state.MillisOf(now.Add(-answersOutlast)) && !slices.Contains(ended, n.ID) {
				ended = append(ended, n.ID)
			}
		}
		if err != nil {
			return ended, err
		}
	}
	return ended, nil
}

// writerRows lists the rows of a text's writer, the one that was sent last first. Of people who share a number
// only one counts, and preferably one with a duty.
func writerRows(v *state.View, units []fusion.Number, notices []fusion.ID) (rows []listedPerson, _ error) {
	site, err := v.Site()
	for _, unit := range units {
		if u, _ := v.Unit(unit); u.Revoked {
			continue
		}
		var own []listedPerson
		for _, id := range notices {
			if r, listed, _ := v.Recipient(id, site.Number, unit); listed {
				n, readErr := v.Notice(id)
				if err = cmp.Or(err, readErr); n.Kind.TakesAnswers() {
					own = append(own, listedPerson{notice: n, Recipient: r})
				}
			}
		}
		if len(own) > 0 && (len(rows) == 0 || (rows[0].Duty == "" && own[0].Duty != "")) {
			rows = own
		}
	}
	slices.SortStableFunc(rows, func(a, b listedPerson) int { return cmp.Compare(b.toldAt(), a.toldAt()) })
	return rows, err
}

// raiseHelp alarms the desks. It needs neither a quorum nor room on the disk.
func (s *Sender) raiseHelp(p listedPerson, how string) {
	if a := state.HelpAlert(p.notice, p.Recipient, how); s.deps.Raise != nil {
		s.deps.Raise(a.Device, a.Device+a.Text, func() state.Alert { return a })
	}
}

func (s *Sender) writeAnswer(ctx context.Context, p listedPerson, said state.Statement, by state.Medium) error {
	if said.Empty() {
		return nil
	}
	return s.deps.Record.WriteOrHold(ctx, command.NoticeAnswer, s.deps.NewID(),
		state.Answering{Notice: p.notice.ID, Unit: p.Unit, Said: said, Means: by})
}

// takeKeys sets a call's callbacks so that each key is recorded at once, since this node may fail before the call ends.
// If unspoken reports that the text wasn't read out, the key 1 (confirm) is left to be judged with the call's outcome.
func (s *Sender) takeKeys(ctx context.Context, call *Call, a *attempt, r state.Recipient, unspoken func() bool) {
	p, how := listedPerson{notice: a.notice, Recipient: r}, "电话按键求助，请回电 "+cmp.Or(call.Digits, r.Unit.String())
	call.Confirmed = func() {
		if !unspoken() {
			s.commitAsync(ctx, state.Finding{Notice: p.notice.ID, Unit: p.Unit, What: state.FoundConfirmed,
				Means: state.ByCall, Via: a.via})
		}
	}
	call.AsksAnswers = a.notice.Kind.TakesAnswers() && (r.MustConfirm || r.Duty != "")
	var last chan struct{} // closed when the previous answer is written, which a correction must follow
	call.Said = func(said state.Statement) {
		if said.NeedsHelp() {
			s.raiseHelp(p, how)
		}
		previous, written := last, make(chan struct{})
		last = written
		s.asyncCommits.Go(func() {
			defer close(written)
			if previous != nil {
				<-previous
			}
			s.persist(ctx, func(ctx context.Context) error { return s.writeAnswer(ctx, p, said, state.ByCall) })
		})
	}
}

// statementFor returns what a text says for one of its writer's rows. It says nothing for a row unless that belongs to
// the same exercise as rows[0], the notice that was sent last, or both are real.
func statementFor(said reply.Meaning, p listedPerson, rows []listedPerson) (own state.Statement) {
	if p.notice.Exercise != rows[0].notice.Exercise {
		return own
	}
	own.AtPost = said.AtPost
	if said.Distress {
		own.Help = new(true)
	}
	if i := figureFor(said.Figures, p, rows); i >= 0 {
		f := said.Figures[i]
		own.Moved, own.Whole = &f.People, f.Scope != 0 && f.Scope == rows[0].Division.Level()
	}
	return own
}

// Counted returns a note for the dispatchers on which of a text's figures Replied has recorded, such as 已计入：暴雨 35
// 人 ("counted: rainstorm, 35 people"). The note is empty only for a text without a figure. leftOver says that a figure
// wasn't counted, so that a dispatcher must enter it.
func (s *Sender) Counted(number, text string) (mark string, leftOver bool) {
	said := reply.Read(text)
	if !said.HasFigure {
		return "", false
	}
	rows, _ := s.rowsFor(number, said) // what can't be read counts as not counted
	var counts []string
	counted := make([]bool, len(said.Figures))
	for _, p := range rows {
		i, kept := figureFor(said.Figures, p, rows), p.Answers.Moved
		if i < 0 || kept.At == 0 || said.Figures[i].People != kept.Value {
			continue
		}
		counted[i] = true
		count := fmt.Sprintf("%s %d 人", cmp.Or(p.hazard(), Label(p.notice.Title)), kept.Value)
		if !slices.Contains(counts, count) {
			counts = append(counts, count)
		}
	}
	switch {
	case len(counts) > 0:
		return "已计入：" + strings.Join(counts, "，"), slices.Contains(counted, false)
	case len(rows) > 0 && rows[0].severalCounts && len(said.Figures) == 1 && said.Figures[0].Hazard == "":
		return "人数未计入：此人分灾种报数，这条没说灾种，请核实后登记", true
	}
	return "人数未计入，请核实后登记", true
}
