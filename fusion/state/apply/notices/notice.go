package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file reads, stores and deletes notices. A notice is one message of a warning, or a call list. It is "open"
// until it is replaced, expires or is stopped.

func FindNotice(c *apply.Change, id fusion.ID) (state.Notice, error) {
	n, there := kv.Get[state.Notice](c, state.NoticeKey(id))
	if !there {
		return n, refuse.Missing("notice_unknown", "there is no such warning or call list")
	}
	return n, nil
}

// SaveNotice stores a notice, updates the index of open ones, and emits its event.
func SaveNotice(c *apply.Change, n state.Notice) {
	c.Save(state.NoticeKey(n.ID), n)
	if n.Open() {
		c.Set(openNoticeKey(n.ID), kv.Present)
	} else {
		c.Delete(openNoticeKey(n.ID))
	}
	c.Emit("notice", n.ID.String(), n)
}

// fillFromWarning sets the fields that follow from a notice's warning.
func fillFromWarning(n *state.Notice) {
	w := n.Warning.Warning
	n.ID, n.Colour, n.Title, n.Text = state.NoticeID(w), w.Colour(), "", ""
	if len(w.Parts) > 0 {
		worst := max(0, slices.IndexFunc(w.Parts, func(p warning.Part) bool { return p.Colour == n.Colour && !p.AllClear }))
		n.Title = w.Parts[worst].Text().Title()
	}
	switch {
	case w.Lifts(): // a cancellation or an all-clear
		n.Kind, n.Text = state.WarningCancelled, w.Note
		if w.Kind != warning.Cancel { // the texts of a cancellation often just repeat the warning
			n.Text = w.Parts[0].Text().For()
		}
	case w.Kind == warning.Alert:
		n.Kind = state.WarningIssued
	case n.Kind != state.WarningExtended:
		n.Kind = state.WarningUpdated
	}
	if w.Status != warning.Actual {
		n.Exercise = cmp.Or(n.Exercise, "演练") // "exercise"
	}
}

// noticesBefore lists the time keys of notices that came before a time and have ended.
func noticesBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.NoticeTime, int64(until-1), limit, func(k kv.Key) bool {
		return kv.Has(r, openNoticeKey(k.LastID()))
	})
}

// retainNotices deletes old notices with their evidence. A long list takes several commands.
func retainNotices(c *apply.Change, until state.Millis, limit *int) {
	const batchSize = 2000 // records of a list
	for _, k := range noticesBefore(c, until, *limit) {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(k.LastID()))
		for more := true; more; {
			if !c.Roomy() {
				return
			}
			keys := kv.Keys(c, table.NoticeList.OfID(k.LastID()), batchSize)
			c.Delete(keys...)
			forgetListed(c, n, keys)
			more = len(keys) == batchSize
		}
		dropNotice(c, n)
		c.Delete(k)
		*limit--
	}
}

func dropNotice(c *apply.Change, n state.Notice) {
	for _, a := range n.Files() {
		c.WatchFile(a.Hash)
		c.StopAwaiting(a.Hash, n.ID)
		c.Delete(table.FileRef.Named(a.Hash).ID(n.ID))
	}
	if n.Warning != nil {
		for _, name := range identifiers(n.Warning.Warning) {
			c.Delete(noticeIdentifierKey(n, name))
		}
	}
	c.Delete(state.NoticeKey(n.ID), unreportedKey(n.ID))
	c.EmitDeleted("notice", n.ID.String())
}

func noticeFiles(n state.Notice) ([]string, state.FileWorth) {
	return apply.HashesOf(n.Files()), state.FileWorth{Urgent: n.Level().Above(fusion.Immediate), Keep: n.Open(), At: n.At}
}

func openNoticeKey(id fusion.ID) kv.Key { return table.Notice.Named(table.OpenNoticeTag).ID(id) }
