package dispatch

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Receipts takes what recipients say of a message or a notice: that it was delivered, read or confirmed.
type Receipts struct {
	commit   *Committer
	viewer   *Viewer
	newID    func() fusion.ID
	findings *notify.Batcher
}

// ForMessage adds a receipt for a message that the actor may see. Its recipient is the actor's unit or position;
// 0 means the unit.
func (r *Receipts) ForMessage(
	ctx context.Context, a *Actor, id fusion.ID, x state.ReceiptChange,
) (none Added[state.Receipt], err error) {
	if x.State < state.Delivered || !x.State.Valid() {
		return none, fusion.E(fusion.BadRequest, "bad_state", "a receipt says delivered, read or signed")
	}
	x.Recipient, err = Look(r.viewer, a, func(v *state.View, vis *Visibility) (fusion.Number, error) {
		return recipientOf(v, vis, x.Message, cmp.Or(x.Recipient, a.Unit.Number))
	})
	if err != nil {
		return none, err
	}
	held, err := r.commit.Submit(ctx, a, id, command.ReceiptAdd, x)
	if err != nil {
		return none, err
	}
	return ReadAdded(r.commit.Record, x.Message, held, func(v *state.View, m fusion.ID) (state.Receipt, error) {
		return v.Receipt(m, x.Recipient)
	})
}

// ReadAtDesk marks as read a text that waits for any dispatcher. The receipt is in the name of the actor's position,
// unless the actor has none or the text is addressed to their unit.
func (r *Receipts) ReadAtDesk(ctx context.Context, a *Actor, id, message fusion.ID) error {
	m, err := Read(r.commit.Record, (*state.View).Message, message)
	if err != nil {
		return err
	}
	x := state.ReceiptChange{Message: message, Recipient: cmp.Or(a.PositionNumber(), a.Unit.Number), State: state.Read}
	if slices.Contains(m.To, a.Unit.Number) {
		x.Recipient = a.Unit.Number
	}
	_, err = r.commit.Submit(ctx, a, id, command.ReceiptAdd, x)
	return err
}

// recipientOf returns the number under which one of the actor's own numbers signs for a message.
func recipientOf(v *state.View, vis *Visibility, message fusion.ID, n fusion.Number) (fusion.Number, error) {
	if !vis.IsOwn(n) {
		return 0, fusion.E(fusion.NotAllowed, "not_yours", "number %s is neither your unit nor your position", n)
	}
	m, err := vis.Message(v, message)
	if n == vis.Unit.Number {
		n = vis.AddressedAs(m)
	}
	return n, err
}

// ForNotice adds a receipt for the actor's own notice. The ID may be that of a request to stand in; confirming
// that means agreeing to it. It also succeeds if the receipt is only held, or if the record skips it.
func (r *Receipts) ForNotice(
	ctx context.Context, a *Actor, id fusion.ID, what state.FindingKind, by state.Medium,
) error {
	unit := a.Unit.Number
	notice, err := state.Look(r.commit.Record, func(v *state.View) (fusion.ID, error) { return StandInNotice(v, id, unit) })
	switch {
	case err != nil:
		return err
	case !notice.IsZero() && what == state.FoundConfirmed:
		return r.findings.Add(ctx, state.Finding{Notice: notice, Unit: unit, What: state.FoundAgreed, Means: by, Attempt: id})
	case !notice.IsZero():
		id = notice
	}
	x, err := listedRecipient(r.commit.Record, id, unit)
	if err != nil {
		return err
	}
	proofs := map[state.FindingKind]state.Proof{
		state.FoundDelivered: x.Delivered, state.FoundRead: x.Read, state.FoundConfirmed: x.Confirmed,
	}
	proof, known := proofs[what]
	if !known {
		return fusion.E(fusion.BadRequest, "bad_state", "the state is delivered, read or confirmed")
	}
	if proof.At != 0 { // this receipt is recorded already
		return nil
	}
	return r.findings.Add(ctx, state.Finding{Notice: id, Unit: x.Unit, What: what, Means: by})
}

// commitFindings commits the receipts of many pages. Without a quorum this node holds them.
func (r *Receipts) commitFindings(ctx context.Context, x state.Findings) error {
	_, err := r.commit.Submit(ctx, System(), r.newID(), command.NoticeFind, x)
	return err
}

// listedRecipient is OwnRecipient for a unit that may be listed under an earlier number.
func listedRecipient(r state.Record, notice fusion.ID, unit fusion.Number) (state.Recipient, error) {
	return state.Look(r, func(v *state.View) (state.Recipient, error) {
		return OwnRecipient(v, notice, v.ListedAs(notice, unit))
	})
}

// OwnRecipient returns one of this site's people on a notice's list.
func OwnRecipient(v *state.View, id fusion.ID, unit fusion.Number) (state.Recipient, error) {
	site, err := v.Site()
	if err != nil {
		return state.Recipient{}, err
	}
	x, found, err := v.Recipient(id, site.Number, unit)
	if err == nil && !found {
		err = fusion.E(fusion.NotFound, "not_on_the_list", "unit %s isn't among this site's recipients of the notice", unit)
	}
	return x, err
}

// OfMessage lists those of a message's receipts that the actor may see.
func (r *Receipts) OfMessage(_ context.Context, by *Actor, id fusion.ID) ([]state.Receipt, error) {
	return Look(r.viewer, by, func(v *state.View, vis *Visibility) ([]state.Receipt, error) {
		m, err := vis.Message(v, id)
		if err != nil {
			return nil, err
		}
		all, err := v.Receipts(id)
		return Filter(all, func(x state.Receipt) bool { return vis.SeesReceipt(m, x) }), err
	})
}

// maxReceipts limits the receipts in a list of messages. Clients ask for more message by message.
const maxReceipts = 2000

// ReceiptsFor gives the receipts that a console needs: the actor's own, and all for messages that the actor sent.
func (vis *Visibility) ReceiptsFor(v *state.View, list []state.Message) ([]state.Receipt, error) {
	var out []state.Receipt
	for _, m := range list {
		all, err := v.Receipts(m.ID)
		if err != nil {
			return nil, err
		}
		sent := vis.IsOwn(m.From) || m.By == vis.User.Name
		for _, r := range all {
			if len(out) == maxReceipts {
				return out, nil
			}
			if sent || vis.IsOwn(r.Recipient) {
				out = append(out, r)
			}
		}
	}
	return out, nil
}
