package plans

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/notices"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A sign-off (签发) holds a warning or a change of response level back until a second person approves it. This file
// stores the request and calls its signers; signoff_decide.go applies their decision.

const maxSignoffNote = 600 // octets

// askSignoff stores a request, unless the command that it holds back would be refused.
func askSignoff(c *apply.Change, x state.Signoff) error {
	x.ID, x.By, x.At, x.Rejected = c.Cmd.ID, c.Cmd.By, c.At(), nil
	c.Target, c.MadeObject = x.ID.String(), true
	if err := checkSignoff(x); err != nil {
		return err
	}
	if err := rehearseSignoff(c, &x); err != nil {
		return err
	}
	others := kv.List[state.Signoff](c, table.Signoff.Key())
	if slices.ContainsFunc(others, x.Repeats) {
		return state.ErrSignoffWaits
	}
	if len(others) >= state.MaxSignoffs {
		return refuse.Conflict("too_many_signoffs", "at most %d requests wait at once: withdraw one", state.MaxSignoffs)
	}
	if err := holdStep(c, x); err != nil {
		return err
	}
	author := c.AuthorUnit().Number
	x.Signers = slices.DeleteFunc(x.Signers, func(n fusion.Number) bool { return n == author })
	for _, hash := range signoffHashes(x) {
		c.Set(table.FileRef.Named(hash).ID(x.ID), kv.Present)
	}
	saveSignoff(c, x)
	logSignoff(c, x, "提请签发，尚未发出") // "sign-off requested, not sent yet"
	callSigners(c, x)
	c.Detail = x.Title
	return nil
}

func checkSignoff(x state.Signoff) error {
	if (x.Notice == nil) == (x.Level == nil) || (x.Notice != nil && x.Notice.Warning == nil) {
		return refuse.Bad("bad_signoff", "a sign-off is for either a warning or a response level")
	}
	if len(x.Signers) > state.MaxSigners || x.Wait < 0 || x.Wait > state.MaxSignoffWait {
		return refuse.Bad("bad_signoff", "a sign-off has at most %d signers, and waits at most %d s", state.MaxSigners,
			state.MaxSignoffWait)
	}
	return state.CheckText(x.Title)
}

// runSignoff applies the command that a request has held back, in its author's name.
func runSignoff(c *apply.Change, x state.Signoff) error {
	cmd := c.Cmd
	cmd.ID, cmd.By, cmd.From = x.ID.Derive("effect"), x.By, ""
	switch {
	case x.Notice != nil:
		cmd.Type, cmd.Payload = command.NoticeAdd, c.Encode(x.Notice)
	case x.Starts:
		cmd.ID, cmd.Type, cmd.Payload = x.Object, command.PlanStart, c.Encode(x.Level)
	default:
		cmd.Type, cmd.Payload = command.RunLevel, c.Encode(x.Level)
	}
	return c.RunInBatch(cmd)
}

// rehearseSignoff applies a request to a scratch copy of the record, and completes it from the result. So the author
// gets a refusal at once, and the signers see the notice as it will be.
func rehearseSignoff(c *apply.Change, x *state.Signoff) error {
	scratch := &apply.Change{Overlay: kv.NewOverlay(c.Overlay), Rules: c.Rules, Cmd: c.Cmd, Counters: c.Counters}
	if err := runSignoff(scratch, *x); err != nil {
		return cmp.Or(scratch.Failed(), err)
	}
	if x.Level != nil {
		run, err := planRun(scratch, x.Object)
		x.Basis, x.Exercise = x.BasisNow(c), run.Exercise
		return cmp.Or(scratch.Failed(), err)
	}
	n, err := notices.FindNotice(scratch, state.NoticeID(x.Notice.Warning.Warning))
	x.Notice, x.Object, x.Title, x.Exercise = &n, n.ID, fusion.Shorten(n.Title, 2*state.MaxName), n.Exercise
	return cmp.Or(scratch.Failed(), err)
}

// callSigners begins a call list that tells the signers, on their clients and by text and call.
func callSigners(c *apply.Change, x state.Signoff) {
	if len(x.Signers) == 0 {
		return
	}
	notices.BeginNotice(c, state.Notice{
		ID: x.CallList(), Kind: state.CallList, Exercise: x.Exercise, Audience: state.Audience{Units: x.Signers},
		// "Please open your page and sign off: …", "It hasn't gone out. Confirming this isn't signing."
		Title: "请打开页面签发：" + x.Title, Text: "尚未发出，确认收到不等于签发。",
		Rules: []state.CallRule{{Name: state.SignoffRule, Confirm: true, Unread: 20, Read: 60, Again: 60, Rounds: 3}},
	}, state.Notice{})
}

func saveSignoff(c *apply.Change, x state.Signoff) {
	c.Save(state.SignoffKey(x.ID), x)
	c.Emit("signoff", x.ID.String(), x)
}

// logSignoff writes into the duty log. The entry has the request's exercise mark, and not the site's: a real warning
// stays real during an exercise.
func logSignoff(c *apply.Change, x state.Signoff, what string) {
	c.PutEntry(state.Entry{ID: c.OpID("signoff " + x.ID.String()), Kind: state.NoteEntry, Text: x.Title + "：" + what,
		At: c.At(), By: c.Cmd.By, Exercise: x.Exercise})
}

func signoffHashes(x state.Signoff) []string {
	if x.Notice == nil {
		return nil
	}
	return apply.HashesOf(x.Notice.Files())
}
