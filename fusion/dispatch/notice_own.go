package dispatch

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// OwnNotice is a notice as one of its recipients sees it. A page shows it until it is confirmed or has ended.
type OwnNotice notify.OwnNotice

// OwnNotices reads warnings and call lists as their recipients see them.
type OwnNotices struct {
	record state.Record
	last   atomic.Pointer[state.NoticeMemo]
}

// Open lists a unit's notices that haven't ended, and the requests to stand in for somebody, the newest
// first.
func (o *OwnNotices) Open(unit fusion.Number) ([]OwnNotice, error) {
	return Read(o.record, o.OpenIn, unit)
}

// OpenIn is Open within a view.
func (o *OwnNotices) OpenIn(v *state.View, unit fusion.Number) (list []OwnNotice, _ error) {
	ids, err := v.OpenNotices()
	for _, id := range ids {
		x, found, err1 := o.One(v, id, unit)
		request, asked, err2 := OwnStandIn(v, id, unit)
		if err := cmp.Or(err1, err2); err != nil {
			return nil, err
		}
		if found {
			list = append(list, x)
		}
		if asked && request.Cause == "" {
			list = append(list, request)
		}
	}
	slices.SortStableFunc(list, func(a, b OwnNotice) int { return cmp.Compare(b.At, a.At) })
	return list, err
}

// OfEvent returns the notice that an event is about. It reports false unless the event concerns the unit.
func (o *OwnNotices) OfEvent(v *state.View, e state.Event, unit fusion.Number) (OwnNotice, bool, error) {
	c, is := e.Data.(state.Concerned) // this event names a notice, and the units whose pages must show it
	switch {
	case !is || !c.Includes(unit):
		return OwnNotice{}, false, nil
	case c.StandIn:
		return OwnStandIn(v, c.Notice, unit)
	}
	return o.One(v, c.Notice, unit)
}

// shared reads a notice through a cache, since thousands of recipients ask for the same one. It works on a copy of the
// cache, so that readers needn't wait for each other.
func (o *OwnNotices) shared(v *state.View, id fusion.ID) (state.Notice, error) {
	var memo state.NoticeMemo
	if last := o.last.Load(); last != nil {
		memo = *last
	}
	defer o.last.Store(&memo)
	return memo.Get(v, id)
}

// One returns a notice as one of its recipients sees it. found is false for anybody else.
func (o *OwnNotices) One(v *state.View, id fusion.ID, unit fusion.Number) (x OwnNotice, found bool, err error) {
	r, found, err := v.Recipient(id, unit.Site(), v.ListedAs(id, unit))
	if err != nil || !found {
		return x, false, err
	}
	n, err := o.shared(v, id)
	p := notify.ForReader(n, r).Part(r.Part)
	t := p.Text()
	x = OwnNotice{ID: id, Kind: n.Kind, Hazard: p.Hazard, Colour: p.Colour, Title: t.Title(), Description: t.Description,
		Instruction: t.Instruction, Issuer: t.Issuer, Exercise: n.Exercise, At: n.At,
		Ends: state.MillisOf(p.Period.End()), Replaces: n.Replaces,
		Cause: n.Cause, MustConfirm: r.MustConfirm, Delivered: r.Delivered.At, Read: r.Read.At, Confirmed: r.Confirmed.At}
	x.Place = t.Place()
	if n.Kind.TakesAnswers() {
		x.Answers, x.Division = &r.Answers, r.Division
	}
	if !n.Kind.Warns() {
		x.Description = n.Text
	}
	if err == nil && n.Kind == state.CallList {
		err = addOrder(v, &x, n, unit)
	}
	if p.AllClear {
		x.Kind = state.WarningCancelled
	}
	if isOver := x.Kind == state.WarningCancelled || x.Kind == state.WarningExpired; isOver && err == nil {
		x.OrderStands, err = v.UnderOrder(unit, n.Exercise, n.At)
	}
	if err == nil && x.Cause == "" { // Cause is why a notice has ended; it is empty while the notice is open
		x.Cause, err = supersededCause(v, n, unit)
	}
	return x, err == nil, err
}

// supersededCause returns NoticeReplaced if n announces the end of a warning, but the unit is under a newer
// warning. Otherwise it returns "".
func supersededCause(v *state.View, n state.Notice, unit fusion.Number) (state.NoticeEnd, error) {
	newer, err := v.NewerWarnings(n)
	for i := 0; i < len(newer) && err == nil; i++ {
		var r state.Recipient
		if r, _, err = v.Recipient(newer[i], unit.Site(), unit); r.Warned() {
			return state.NoticeReplaced, nil
		}
	}
	return "", err
}

// addOrder links a call list to the order for which it calls people, if any. The text of a later order is added to the
// description.
func addOrder(v *state.View, x *OwnNotice, list state.Notice, unit fusion.Number) (err error) {
	x.CallsOff = list.CallsOff
	if x.Order, err = v.OrderOfCallList(list); err != nil || x.Order.IsZero() {
		return err
	}
	if m, unwritten := v.Message(state.OrderMessageID(x.Order)); unwritten == nil {
		x.OrderMessage = m.ID
	}
	latest, err := v.LatestOrderText(x.Order, unit)
	x.Description = state.WithLatestOrder(list.Text, latest)
	return err
}

// OwnStandIn returns the request that a unit stand in for somebody, in the form of a call list. It has its
// own ID, so that a late confirmation of the warning itself isn't taken for an agreement.
func OwnStandIn(v *state.View, id fusion.ID, unit fusion.Number) (x OwnNotice, found bool, err error) {
	r, _, err := v.Recipient(id, unit.Site(), unit)
	// Round is 0 if the unit wasn't asked. It grows with each person who is added to the request, and each
	// round replaces the earlier ones.
	if err != nil || r.StandIn.Round == 0 {
		return x, false, err
	}
	n, err := v.Notice(id)
	x = OwnNotice{ID: state.StandInID(id, r.StandIn.Round), Kind: state.CallList, Colour: n.Colour,
		Title: notify.StandInText(r.StandIn.For), Description: n.Title, Exercise: n.Exercise, At: n.At, Cause: n.Cause,
		MustConfirm: true, Confirmed: r.StandIn.Agreed}
	for round := 1; round < r.StandIn.Round; round++ {
		x.Replaces = append(x.Replaces, state.StandInID(id, round))
	}
	if !r.StandIn.Open && x.Cause == "" { // the request has ended, though the notice goes on
		x.Cause = state.NoticeDone
	}
	return x, err == nil, err
}

// StandInNotice returns the open notice to which a unit's request to stand in belongs, or zero if the ID is
// no such request.
func StandInNotice(v *state.View, request fusion.ID, unit fusion.Number) (fusion.ID, error) {
	if _, isNotice, _ := v.Recipient(request, unit.Site(), unit); isNotice {
		return fusion.ID{}, nil
	}
	ids, err := v.OpenNotices()
	for _, id := range ids {
		if x, found, err := OwnStandIn(v, id, unit); err != nil || (found && x.ID == request) {
			return id, err
		}
	}
	return fusion.ID{}, err
}
