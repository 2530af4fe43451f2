package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// sharedNotice works on a copy of the memo, so that readers needn't wait for each other.
func (s *Server) sharedNotice(v *state.View, id fusion.ID) (state.Notice, error) {
	var memo state.NoticeMemo
	if last := s.lastNotice.Load(); last != nil {
		memo = *last
	}
	defer s.lastNotice.Store(&memo)
	return memo.Get(v, id)
}

// ownNotice returns a notice as one of its recipients sees it. found is false for anybody else.
func (s *Server) ownNotice(v *state.View, id fusion.ID, unit fusion.Number) (x wire.OwnNotice, found bool, err error) {
	r, found, err := v.Recipient(id, unit.Site(), v.ListedAs(id, unit))
	if err != nil || !found {
		return x, false, err
	}
	n, err := s.sharedNotice(v, id)
	p := notify.ForReader(n, r).Part(r.Part)
	t := p.Text()
	x = wire.OwnNotice{ID: id, Kind: n.Kind, Hazard: p.Hazard, Colour: p.Colour, Title: t.Title(), Description: t.Description,
		Instruction: t.Instruction, Issuer: t.Issuer, Exercise: n.Exercise, At: n.At, Ends: state.MillisOf(p.Period.End()), Replaces: n.Replaces,
		Cause: n.Cause, MustConfirm: r.MustConfirm, Delivered: r.Delivered.At, Read: r.Read.At, Confirmed: r.Confirmed.At}
	x.Place = t.Place()
	if n.Kind.TakesAnswers() {
		x.Answers, x.Division = &r.Answers, r.Division
	}
	if !n.Kind.Warns() {
		x.Description = n.Text
	}
	if err == nil && n.Kind == state.CallList {
		err = s.addOrder(v, &x, n, unit)
	}
	if p.AllClear {
		x.Kind = state.WarningCancelled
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

// ownNoticeEvent rewrites e as a unit's own view of a notice. It reports false unless e concerns the unit.
func (s *Server) ownNoticeEvent(v *state.View, e state.Event, unit fusion.Number) (state.Event, bool, error) {
	c, is := e.Data.(state.Concerned) // this event names a notice, and the units whose pages must show it
	if !is || !c.Includes(unit) {
		return e, false, nil
	}
	read := s.ownNotice
	if c.StandIn {
		read = ownStandIn
	}
	own, found, err := read(v, c.Notice, unit)
	if found {
		e.Key, e.Data = own.ID.String(), own
	}
	return e, found, err
}

func (s *Server) listOwnNotices(r *http.Request) (page[wire.OwnNotice], error) {
	list, err := view(s, func(v *state.View) (list []wire.OwnNotice, err error) {
		ids, err := v.OpenNotices()
		for _, id := range ids {
			x, found, err1 := s.ownNotice(v, id, callerOf(r).unit.Number)
			request, asked, err2 := ownStandIn(v, id, callerOf(r).unit.Number)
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
		return list, err
	})
	slices.SortStableFunc(list, func(a, b wire.OwnNotice) int { return int(b.At - a.At) })
	return pageOf(list), err
}

func (s *Server) addNoticeReceipt(r *http.Request, id fusion.ID, q wire.NoticeReceipt) (empty, error) {
	return s.addNoticeReceiptBy(state.ByPage, r, id, q)
}

func (s *Server) addNoticeReceiptBy(
	by state.Medium, r *http.Request, id fusion.ID, q wire.NoticeReceipt,
) (empty, error) {
	unit := callerOf(r).unit.Number
	// The ID may be that of a request to stand in. Confirming such a request means agreeing to it.
	notice, err := view(s, func(v *state.View) (fusion.ID, error) { return standInNotice(v, id, unit) })
	switch {
	case err != nil:
		return empty{}, err
	case !notice.IsZero() && q.State == state.FoundConfirmed:
		agreed := state.Finding{Notice: notice, Unit: unit, What: state.FoundAgreed, Means: by, Attempt: id}
		return empty{}, s.findings.Add(r.Context(), agreed)
	case !notice.IsZero():
		id = notice
	}
	x, err := view(s, func(v *state.View) (state.Recipient, error) { return ownRecipient(v, id, v.ListedAs(id, unit)) })
	if err != nil {
		return empty{}, err
	}
	proofs := map[state.FindingKind]state.Proof{
		state.FoundDelivered: x.Delivered, state.FoundRead: x.Read, state.FoundConfirmed: x.Confirmed,
	}
	proof, known := proofs[q.State]
	if !known {
		return empty{}, bad("bad_state", "the state is delivered, read or confirmed")
	}
	if proof.At != 0 { // this receipt is recorded already
		return empty{}, nil
	}
	found := state.Finding{Notice: id, Unit: x.Unit, What: q.State, Means: by}
	return empty{}, s.findings.Add(r.Context(), found)
}

// commitFindings commits the receipts of many pages. Without a quorum this node holds them.
func (s *Server) commitFindings(ctx context.Context, x state.Findings) error {
	hlc, at := s.deps.Stamp()
	cmd, err := command.New(command.NoticeFind, s.deps.NewID(), hlc, at, "system", x)
	if err != nil {
		return err
	}
	res, _, err := s.deps.Record.ProposeOrHold(ctx, cmd)
	if err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	return res.Err()
}
