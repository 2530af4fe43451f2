package inbox

import (
	"cmp"
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

var errUnrecorded = fusion.E(fusion.CutOff, "unrecorded", "the record doesn't have the receipt yet")

// Mark records how far an item has come: Delivered, Read or Signed. It returns nil only if the record has that, or
// if the item takes no such receipt.
func (b *Inbox) Mark(ctx context.Context, it Item, reached state.ReceiptState) error {
	// onlyNamed: a text-only device merely mentions a voice note, which isn't a delivery. byList: the person has no
	// message of this order to sign for, so they confirm on the order's list.
	onlyNamed := it.VoiceNote && reached < state.Signed && b.device.Proof != ByButton
	byList := it.Kind == Order && it.Message == nil && it.Confirm && reached == state.Signed
	if onlyNamed || (it.Message == nil && it.Notice == nil && !byList) {
		return nil
	}
	a, err := b.actor()
	if err != nil {
		return err
	}
	services, id := b.service.deps.Dispatch, b.service.deps.NewID()
	ticked := it.Kind == Order && reached == state.Signed && b.device.Proof == ByReply && b.tickOff(ctx, a, it.Order)
	switch {
	case ticked && byList:
		return nil
	case it.Notice != nil:
		return b.markNotice(ctx, a, it.ID, reached)
	case byList:
		how := state.RollBySignature
		if b.device.Proof == ByReply {
			how = state.RollByText
		}
		return b.confirmOnList(ctx, a, it.Order, state.RollEntry{Unit: it.Recipient, How: how})
	}
	x := state.ReceiptChange{Message: it.ID, Recipient: it.Recipient, State: reached}
	if _, err = services.Receipts.ForMessage(ctx, a, id, x); ticked { // ignore err: a radio system can't sign
		return nil
	}
	return err
}

// tickOff confirms on an order's list "by text", and reports whether that worked. It must precede the signature, which
// the list would show as stronger proof than a reply whose sender's number can be faked.
func (b *Inbox) tickOff(ctx context.Context, a *dispatch.Actor, order fusion.ID) bool {
	const patience = 5 * time.Second
	entries, err := read(b, func(s *survey) (entries []state.RollEntry, _ error) {
		r, _, err := s.v.RollCall(order)
		for _, e := range r.Called {
			if (e.Net == "" && s.vis.IsOwn(e.Unit)) || (e.Unit != 0 && e.Unit == b.device.Net) {
				entries = append(entries, state.RollEntry{Unit: e.Unit, Name: e.Name, Net: e.Net, How: state.RollByText})
			}
		}
		return entries, err
	})
	if err != nil || len(entries) == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return b.confirmOnList(ctx, a, order, entries...) == nil
}

// confirmOnList marks entries of an order's list as confirmed.
func (b *Inbox) confirmOnList(
	ctx context.Context, a *dispatch.Actor, order fusion.ID, entries ...state.RollEntry,
) error {
	committer, id := b.service.deps.Dispatch.Committer, b.service.deps.NewID()
	return committer.Propose(ctx, a, id, command.OrderConfirm, state.OrderConfirmation{Order: order, Entries: entries})
}

// markNotice records a receipt for a notice. It reads a confirmation back, since Receipts.ForNotice also succeeds when
// the record skips the receipt.
func (b *Inbox) markNotice(ctx context.Context, a *dispatch.Actor, id fusion.ID, reached state.ReceiptState) error {
	receipts, means, unit := b.service.deps.Dispatch.Receipts, b.device.Means, a.Unit.Number
	switch {
	case reached == state.Read && b.device.Proof == ByButton:
		return receipts.ForNotice(ctx, a, id, state.FoundRead, means)
	case reached < state.Signed:
		return receipts.ForNotice(ctx, a, id, state.FoundDelivered, means)
	}
	record, find := b.service.record, b.service.notices.One
	notice, err := state.Look(record, func(v *state.View) (fusion.ID, error) { return dispatch.StandInNotice(v, id, unit) })
	if err := cmp.Or(err, receipts.ForNotice(ctx, a, id, state.FoundConfirmed, means)); err != nil {
		return err
	}
	if !notice.IsZero() {
		id, find = notice, dispatch.OwnStandIn
	}
	return record.View(func(v *state.View) error {
		n, _, err := find(v, id, unit)
		if err == nil && n.Confirmed == 0 {
			return errUnrecorded
		}
		return err
	})
}
