package dutyroom

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/plans"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Notices starts and stops notices, and tells how far they have come.
type Notices struct {
	Signoffs *plans.Signoffs
	Record   state.Record
	Now      func() time.Time
	Commit   *dispatch.Committer
	Forecast func(*state.View, state.Notice) (notify.Forecast, error)
	NewID    func() fusion.ID
	Sites    func() ([]wire.SiteState, error)
}

// Add commits the result of compose under the request's ID. A repeated request gets the first notice.
func (ns *Notices) Add(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, compose func(notify.Writer) (state.Notice, error),
) (wire.NoticeInfo, error) {
	if info, err := dispatch.Read(ns.Record, NoticeInfo, id); err == nil {
		return info, nil
	}
	n, err := state.Look(ns.Record, func(v *state.View) (state.Notice, error) {
		return compose(notify.Writer{View: v, ID: id, Now: ns.Now()})
	})
	if err != nil {
		return wire.NoticeInfo{}, err
	}
	if err := ns.Signoffs.Hold(ctx, by, id, state.Signoff{Notice: &n}); err != nil {
		return wire.NoticeInfo{}, err
	}
	if err := ns.Commit.Propose(ctx, by, id, command.NoticeAdd, n); err != nil {
		return wire.NoticeInfo{}, err
	}
	return dispatch.Read(ns.Record, NoticeInfo, id)
}

// ForecastCallList tells how a call list would reach its people, and stores nothing.
func (ns *Notices) ForecastCallList(
	_ context.Context, _ *dispatch.Actor, d notify.CallListDraft,
) (notify.Forecast, error) {
	return state.Look(ns.Record, func(v *state.View) (notify.Forecast, error) {
		n, err := notify.Writer{View: v, ID: ns.NewID(), Now: ns.Now()}.CallList(d)
		if err != nil || ns.Forecast == nil {
			return notify.Forecast{}, err
		}
		n.Kind = state.CallList
		return ns.Forecast(v, n)
	})
}

// StartCallList has people called until each has confirmed (叫应).
func (ns *Notices) StartCallList(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, d notify.CallListDraft,
) (wire.NoticeInfo, error) {
	return ns.Add(ctx, by, request, func(w notify.Writer) (state.Notice, error) { return w.CallList(d) })
}

// Stop ends the texts and calls of a notice.
func (ns *Notices) Stop(ctx context.Context, by *dispatch.Actor, request, id fusion.ID) (wire.NoticeInfo, error) {
	return dispatch.Change(ctx, ns.Commit, by, request, command.NoticeEnd,
		state.NoticeEnding{ID: id, Cause: state.NoticeStopped}, NoticeInfo, id)
}

// NoticeInfo reads a notice with its counts, sites and outlets.
func NoticeInfo(v *state.View, id fusion.ID) (x wire.NoticeInfo, err error) {
	if x.Notice, err = v.Notice(id); err != nil {
		return x, err
	}
	var errs [5]error
	x.Tally, errs[0] = v.NoticeTotals(x.Notice)
	x.Sites, errs[1] = v.NoticeSites(id)
	x.Outlets, errs[2] = v.NoticeOutlets(id)
	x.Foreign, errs[3] = v.ForeignMembers(x.Notice) // members of its groups who belong to other sites
	x.Overlap, errs[4] = v.OverlapCounts(id)
	order, _, err := v.OpenOrderOf(x.Notice)
	x.Order = order.ID
	return x, cmp.Or(err, cmp.Or(errs[:]...))
}

// Get returns a notice's progress, with the sites that are silent or stalled, to an actor who sees all.
func (ns *Notices) Get(_ context.Context, by *dispatch.Actor, id fusion.ID) (wire.NoticeInfo, error) {
	if err := by.NeedSeesAll(); err != nil {
		return wire.NoticeInfo{}, err
	}
	links, err := ns.Sites()
	if err != nil {
		return wire.NoticeInfo{}, err
	}
	return state.Look(ns.Record, func(v *state.View) (x wire.NoticeInfo, err error) {
		if x, err = NoticeInfo(v, id); err == nil {
			x.Silent, err = ns.SilentSites(v, x.Notice, links)
		}
		if err == nil {
			x.Stalled, err = v.StalledSites(x.Notice, state.MillisOf(ns.Now()))
		}
		if err == nil {
			x.Newer, err = v.NewerWarnings(x.Notice)
		}
		if err == nil && x.Overlap.Above > 0 {
			x.WaitingAbove, err = notify.WaitingAtCounty(v, x.Notice)
		}
		if err == nil && ns.answersAreDue(x.Notice) {
			x.Unlisted, err = v.UnlistedSites(id) // they count unreached people, whose names haven't arrived
		}
		return x, err
	})
}

// EachRecipients visits a notice's recipients in parts, so that a slow reader holds no view of the record.
func (ns *Notices) EachRecipients(id fusion.ID, visit func([]state.Recipient) error) error {
	var last state.Recipient
	for {
		var part []state.Recipient
		err := ns.Record.View(func(v *state.View) error {
			return v.EachRecipient(id, last.Site, last.Unit+1, func(r state.Recipient) bool {
				part, last = append(part, r), r
				return len(part) < state.MaxListed
			})
		})
		if err != nil || len(part) == 0 {
			return err
		}
		if err := visit(part); err != nil {
			return err
		}
	}
}

// OpenNotices is View.Notices for those that haven't ended, however old they are.
func OpenNotices(v *state.View, _, _ state.Millis, before fusion.ID, limit int) ([]state.Notice, error) {
	ids, err := v.OpenNotices()
	list := make([]state.Notice, len(ids))
	for i := 0; i < len(ids) && err == nil; i++ {
		list[i], err = v.Notice(ids[i])
	}
	slices.SortFunc(list, newerNotice)
	if !before.IsZero() && err == nil {
		// Drop the earlier pages, which end with the notice that the cursor names.
		var last state.Notice
		last, err = v.Notice(before)
		list = slices.DeleteFunc(list, func(n state.Notice) bool { return newerNotice(n, last) <= 0 })
	}
	return list[:min(len(list), limit)], err
}

// newerNotice compares notices so that the newer one sorts first.
func newerNotice(a, b state.Notice) int {
	return cmp.Or(cmp.Compare(b.At, a.At), slices.Compare(b.ID[:], a.ID[:]))
}

// SilentSites lists the sites that haven't said that they got a notice in time, or have ended it early,
// each with the likely reason.
func (ns *Notices) SilentSites(v *state.View, n state.Notice, links []wire.SiteState) ([]wire.SilentSite, error) {
	silent, err := delivery.SilentSites(v, n, state.MillisOf(ns.Now()), ns.answersAreDue(n))
	far, farErr := v.FarSites()
	routes, routesErr := v.Routes()
	province, treeErr := v.Tree()
	self, selfErr := v.Site()
	revoked, revokedErr := v.Revocations()
	err = cmp.Or(err, farErr, routesErr, treeErr, selfErr, revokedErr)
	var list []wire.SilentSite
	for _, site := range silent {
		x := wire.SilentSite{SentSite: site.SentSite}
		switch {
		case slices.ContainsFunc(links, func(l wire.SiteState) bool { return l.Site == site.Site && l.Expelled != 0 }),
			!province.Listed.Has(site.Site) && slices.ContainsFunc(revoked,
				func(r tree.Revocation) bool { return r.Site == site.Site }):
			x.Reason = "expelled"
		case province.Listed.Has(site.Site) && !province.Within(site.Site, self.Number) && len(n.Above) == 0:
			x.Reason = "other_parent"
		case LinkDown(links, site.Site), far.Has(site.Site) && !routes.Reachable.Has(site.Site):
			x.Reason = "link_down"
		case site.Overdue:
			x.Reason = "no_word"
		}
		list = append(list, x)
	}
	late, readErr := v.LateSites(n)
	for _, site := range late {
		list = append(list, wire.SilentSite{SentSite: site, Reason: "expired_there"})
	}
	ended, endedErr := v.EndedSites(n)
	for _, t := range ended {
		if site := (state.SentSite{Site: t.Site, Name: t.Name}); !slices.Contains(late, site) {
			list = append(list, wire.SilentSite{SentSite: site, Reason: string(t.Cause) + "_there"})
		}
	}
	return list, cmp.Or(err, readErr, endedErr)
}

// answersAreDue reports whether sites should have acknowledged a notice by now. That also holds if the
// notice's time lies as far in the future, which happens when the clock was set back.
func (ns *Notices) answersAreDue(n state.Notice) bool {
	age := state.MillisOf(ns.Now()) - n.At
	return max(age, -age) >= delivery.SiteAnswersWithin
}

// LinkDown reports whether a site is a neighbour that can be reached neither directly nor through another.
func LinkDown(links []wire.SiteState, site fusion.Site) bool {
	return slices.ContainsFunc(links, func(l wire.SiteState) bool {
		return l.Site == site && l.State != "reachable" && l.State != "forwarded"
	})
}

// Gaps lists the sites and outlets that a notice hasn't reached.
func (ns *Notices) Gaps(v *state.View, id fusion.ID, links []wire.SiteState) (wire.NoticeGaps, error) {
	n, err1 := v.Notice(id)
	silent, err2 := ns.SilentSites(v, n, links)
	// For a moment, the whole province is behind sites that haven't answered yet.
	silent = slices.DeleteFunc(silent, func(x wire.SilentSite) bool { return x.Behind != 0 && x.Reason == "" })
	outlets, err3 := v.NoticeOutlets(id)
	outlets = slices.DeleteFunc(outlets, func(o state.NoticeOutlet) bool {
		failed := o.Outcome == state.AttemptFailed || o.Outcome == state.AttemptPostponed
		return !failed || o.Reason == state.OrderFollowed
	})
	stalled, err4 := v.StalledSites(n, state.MillisOf(ns.Now()))
	overlap, err5 := v.OverlapCounts(id)
	return wire.NoticeGaps{Notice: id, Silent: silent, Stalled: stalled, Outlets: outlets, Above: overlap.Above},
		cmp.Or(err1, err2, err3, err4, err5)
}
