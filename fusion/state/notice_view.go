package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file has the queries for notices, their recipients, and their tallies, which count the recipients by progress.

// Notice returns a notice.
func (v *View) Notice(id fusion.ID) (Notice, error) {
	return one[Notice](v, NoticeKey(id), "notice_unknown", "warning or call list")
}

// Notices lists the notices that came in a span of time, the newest first.
func (v *View) Notices(from, to Millis, before fusion.ID, limit int) ([]Notice, error) {
	return newest(v, table.NoticeTime.Key(), span{from, to, before, limit}, v.Notice, func(n Notice) Millis { return n.At }, nil)
}

// OpenNotices lists the IDs of the notices that haven't ended.
func (v *View) OpenNotices() ([]fusion.ID, error) {
	return v.noticeIDs(table.Notice.Named(table.OpenNoticeTag))
}

func (v *View) noticeIDs(prefix kv.Key) ([]fusion.ID, error) {
	return kv.Ask(v.r, func(r kv.Source) (ids []fusion.ID) {
		for _, k := range kv.Keys(r, prefix, kv.NoLimit) {
			ids = append(ids, k.LastID())
		}
		return ids
	})
}

// NoticeTally counts a notice's recipients at this site and all below.
func (v *View) NoticeTally(id fusion.ID) (Tally, error) {
	p, _, err := kv.Find[ListProgress](v.r, ProgressKey(id))
	return p.Total, err
}

// ListChanges returns a number that grows with each change of a notice's list.
func (v *View) ListChanges(id fusion.ID) (uint64, error) {
	p, _, err := kv.Find[ListProgress](v.r, ProgressKey(id))
	return p.Changes, err
}

// NoticeSites lists the tallies of the sites that have a notice. Sites that haven't reported yet are missing.
func (v *View) NoticeSites(id fusion.ID) ([]SiteTally, error) {
	return all[SiteTally](v, ListKey(id, SiteTallyTag))
}

// NoticeOutlets lists a notice's announcements and publications.
func (v *View) NoticeOutlets(id fusion.ID) ([]NoticeOutlet, error) {
	return all[NoticeOutlet](v, ListKey(id, OutletTag))
}

// NoticePlaces counts a notice's recipients by the divisions of a level, within a larger division (empty:
// anywhere). People whose own division is above that level are counted under it.
func (v *View) NoticePlaces(id fusion.ID, level warning.Level, within warning.Division) ([]PlaceTally, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []PlaceTally) {
		prefix := ListKey(id, PlaceTallyTag)
		kv.Each(r, prefix, nil, kv.Ascending, func(k kv.Key, t Tally) bool {
			d := warning.Division(k[len(prefix):])
			if t.Listed == 0 || (within != "" && !within.Contains(d)) {
				return true
			}
			if len(out) == 0 || out[len(out)-1].Division != d.At(level) {
				out = append(out, PlaceTally{Division: d.At(level)})
			}
			out[len(out)-1].Add(t, 1)
			return true
		})
		return out
	})
}

// NoticeMemo decodes a notice once for the thousands who read it at the same time.
type NoticeMemo struct{ memo kv.Memo[Notice] }

// Get is like View.Notice, but callers share the result.
func (m *NoticeMemo) Get(v *View, id fusion.ID) (Notice, error) {
	n, err := kv.Ask(v.r, func(r kv.Source) Notice {
		n, _ := m.memo.Get(r, NoticeKey(id))
		return n
	})
	if err == nil && n.ID.IsZero() {
		return v.Notice(id) // for its error
	}
	return n, err
}

// Recipient returns a person on a notice's list, and whether they are on it.
func (v *View) Recipient(id fusion.ID, s fusion.Site, unit fusion.Number) (x Recipient, there bool, err error) {
	err = v.try(func(r kv.Source) { x, there = FindRecipient(r, id, s, unit) })
	return x, there, err
}

// EachRecipient visits a notice's recipients by site and unit, from the given ones on, until visit returns false.
func (v *View) EachRecipient(id fusion.ID, s fusion.Site, unit fusion.Number, visit func(Recipient) bool) error {
	return v.EachWithAnswers(id, s, unit, func(x Recipient) bool { return x.Why == MergedAway || visit(x) })
}

// EachWithAnswers is EachRecipient, and adds the uncounted rows that have what a person has answered at their township.
func (v *View) EachWithAnswers(id fusion.ID, s fusion.Site, unit fusion.Number, visit func(Recipient) bool) error {
	return v.try(func(r kv.Source) {
		kv.Each(r, ListKey(id, RecipientTag), RecipientKey(id, s, unit), kv.Ascending, func(_ kv.Key, x Recipient) bool {
			if x.Why == MergedAway && (!x.HasLeft() || x.Answers == Answers{}) { // the person has another row
				return true
			}
			return visit(x)
		})
	})
}

// RecipientChanges lists the recipients whose Change is after a number, in that order.
func (v *View) RecipientChanges(id fusion.ID, after uint64, limit int) ([]Recipient, error) {
	return kv.Ask(v.r, func(r kv.Source) []Recipient { return RecipientChanges(r, id, after, limit) })
}

// NoticeCalls lists the calls that nodes have claimed and not ended.
func (v *View) NoticeCalls() ([]NoticeCall, error) { return all[NoticeCall](v, NoticeCallsKey()) }

// Unreported returns the notices with evidence that a site above lacks, and at most how many changes it lacks.
func (v *View) Unreported() (map[fusion.ID]uint64, error) {
	ids, err := v.noticeIDs(table.Notice.Named(table.UnreportedTag))
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) map[fusion.ID]uint64 {
		out := make(map[fusion.ID]uint64, len(ids))
		for _, id := range ids {
			p, _ := kv.Get[ListProgress](r, ProgressKey(id))
			for _, u := range p.Uplinks {
				out[id] = max(out[id], u.Lacks(p.Changes))
			}
		}
		return out
	})
}

// Includes reports whether the event may concern a unit.
func (c Concerned) Includes(unit fusion.Number) bool {
	_, found := slices.BinarySearch(c.Units, unit)
	return found || len(c.Units) == 0
}
