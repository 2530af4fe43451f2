package notices

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file begins and ends notices. A warning is a series of messages, as in CAP: the first one, its updates and a
// cancellation. Each message is a notice. A call list is a notice without a warning, which only has people called.
// A notice is "watched" if a site below distributes it and only shows it to us.

// addNotice stores a warning or a call list that was written or received here. A warning that is known
// already changes nothing.
func addNotice(c *apply.Change, x state.Notice) error {
	n := state.Notice{ID: c.Cmd.ID, Kind: x.Kind, Title: x.Title, Text: x.Text, Colour: x.Colour, Warning: x.Warning,
		Audience: x.Audience,
		Exercise: x.Exercise, Recording: x.Recording, Original: x.Original, Signed: x.Signed, Notes: x.Notes, Source: x.Source,
		About: x.About, Rules: x.Rules, Intake: x.Intake}
	if err := checkNotice(c, &n); err != nil {
		return err
	}
	c.Target = n.ID.String()
	if n.Warning == nil && n.Kind != state.CallList {
		return refuse.Bad("bad_notice", "a notice is a warning or a call list")
	}
	if n.Recording != nil && !state.FileIsHere(c, n.Recording.Hash) {
		return refuse.Missing("file_unknown", "the recording wasn't uploaded")
	}
	if err := checkNamed(c, n.Audience); err != nil {
		return err
	}
	// An order's call-off may overtake the call list that was proposed for the order.
	if order := state.OrderOf(c, n); order.CalledOff != 0 && state.IsUpgraded(c) {
		return refuse.Conflict("roll_call_over", "the order is called off")
	}
	old, there := kv.Get[state.Notice](c, state.NoticeKey(n.ID))
	distributedHere := there && old.Watched == 0
	if distributedHere {
		return nil
	}
	for _, a := range n.Files() {
		c.Set(table.FileRef.Named(a.Hash).ID(n.ID), kv.Present)
	}
	BeginNotice(c, n, old)
	return nil
}

// BeginNotice stores a new notice and sends it to the sites below. If we have only watched the notice so
// far, old is that version; otherwise it is zero.
func BeginNotice(c *apply.Change, n, old state.Notice) {
	n.By, n.At = c.Cmd.By, c.At()
	if old.Watched != 0 {
		c.Delete(table.NoticeTime.At(int64(old.At), n.ID))
	}
	c.Set(table.NoticeTime.At(int64(n.At), n.ID), kv.Present)
	beginListedIndex(c)
	var earlier []state.Notice
	if n.Warning != nil && n.Watched == 0 {
		earlier = linkRelated(c, &n)
		if n.Warning.Status == warning.Test {
			n.Ended, n.Cause = c.At(), state.NoticeTest
		}
		sendDown(c, &n, earlier)
	}
	askSitesToCall(c, &n)
	SaveNotice(c, n)
	nameSitesOutside(c, n)
	followEscalated(c, n, earlier) // tells the parent site, if it watches an earlier message
}

// endNotice ends a notice at this site. When a warning expires, a new notice tells its recipients so.
func endNotice(c *apply.Change, x state.NoticeEnding) error {
	c.Target = x.ID.String()
	n, err := FindNotice(c, x.ID)
	switch {
	case err != nil:
		return err
	case x.Cause != state.NoticeExpired && x.Cause != state.NoticeStopped && x.Cause != state.NoticeDone:
		return refuse.Bad("bad_cause", "a notice can't be ended as %.20q", string(x.Cause))
	case !n.Open():
		return nil
	}
	n.Ended, n.Cause = c.At(), x.Cause
	closeNotice(c, n)
	endCallsElsewhere(c, n)
	if x.Cause == state.NoticeStopped {
		tellStop(c, n)
	}
	if x.Cause == state.NoticeExpired && warnedAnybody(c, n) {
		// "Warning expired: …", "Please keep watching for new warnings."
		BeginNotice(c, state.Notice{ID: n.ID.Derive("expiry"), Kind: state.WarningExpired, Title: expiryTitle(c, n),
			Text:   "请继续留意最新预警。",
			Colour: n.Colour, Exercise: n.Exercise, Replaces: []fusion.ID{n.ID}}, state.Notice{})
	}
	return nil
}

// closeNotice stores a notice that has ended, and tells its recipients' pages and the sites above.
func closeNotice(c *apply.Change, n state.Notice) {
	SaveNotice(c, n)
	l := openList(c, n)
	l.progress.Changes++ // counts the end as a change, so that close reports it
	l.close()
	c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID})
	if l.progress.StandIns { // deputies were asked to stand in; their requests end too
		c.Emit("own_notice", n.ID.String(), state.Concerned{Notice: n.ID, StandIn: true})
	}
}

// warnedAnybody reports whether a warning had recipients here. An update that only ends the warning has no
// recipients of its own, so the messages that it replaces count.
func warnedAnybody(c *apply.Change, n state.Notice) bool {
	ids := []fusion.ID{n.ID}
	if n.Warning != nil && n.Warning.OnlyEnds() && state.IsUpgraded(c) {
		ids = append(ids, n.Replaces...)
	}
	return slices.ContainsFunc(ids, func(id fusion.ID) bool {
		own, _ := kv.Get[state.SiteTally](c, state.SiteTallyKey(id, c.Self().Number))
		return own.Listed > 0
	})
}
