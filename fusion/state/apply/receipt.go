package apply

import (
	"errors"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The receipts for a message to a group of many sites go to the writer's site in batches, to save ops.

// PutReceipt stores a receipt and emits its event. It tells no other site.
func (c *Change) PutReceipt(m state.Message, r state.Receipt) {
	c.Save(state.ReceiptKey(r.Message, r.Recipient), r)
	c.noteLateSignature(m, r.State)
	if r.State == state.Signed {
		c.Delete(table.Unsigned.Of(r.Recipient).U64(m.Seq))
	}
	c.Emit("receipt", r.Message.String()+"/"+r.Recipient.String(), r)
}

// receiptsOp has the receipts of several of its sender's people for one message.
type receiptsOp struct {
	Receipts []receiptOp `cbor:"1,keyasint"`
}

// batchReceipt keeps a group member's receipt for the next batch, and reports whether it has done so. It doesn't for a
// thin link, where sumSignatures is shorter, nor for a plea, whose writer waits for each reader.
func (c *Change) batchReceipt(m state.Message, r state.Receipt, home fusion.Site) bool {
	toMany := slices.ContainsFunc(m.To, func(to fusion.Number) bool { return state.HasManySites(c, to) })
	if !toMany || m.Plea != nil || m.Unclear != nil || slices.Contains(m.To, r.Recipient) ||
		!state.RoutesOf(c).Fast.Has(home) || listedPast03(c, tree.SetOf(home)).Empty() {
		return false
	}
	gather(c, state.ReceiptBatchesKey().ID(m.ID), r.Recipient, c.sendReceiptBatch)
	return true
}

func (c *Change) sendReceiptBatch(k kv.Key, recipients []fusion.Number) {
	IfExists(c, table.Message.OfID(k.LastID()), func(m state.Message) { c.sendReceipts(m, recipients) })
}

// sendReceipts sends the receipts as they are now, so "delivered" and "signed" of one person may go as one.
func (c *Change) sendReceipts(m state.Message, recipients []fusion.Number) {
	recipients = slices.Compact(slices.Sorted(slices.Values(recipients)))
	var x receiptsOp
	about := "receipts " + m.ID.String()
	for _, n := range recipients {
		IfExists(c, state.ReceiptKey(m.ID, n), func(r state.Receipt) {
			x.Receipts, about = append(x.Receipts, receiptPayload(r)), about+" "+n.String()
		})
	}
	if home := []fusion.Site{m.From.Site()}; len(x.Receipts) > 0 {
		c.tellUnits(recipients, home)
		o := op.Op{ID: c.OpID(about), Type: op.ReceiptsMade, Precedence: receiptLevel(m), Exercise: m.Exercise}
		c.Send(ledger.Letter{Op: o, About: about}, x, home)
	}
}

func (c *Change) takeReceipts(x receiptsOp, o *op.Op, seq uint64) error {
	if len(x.Receipts) > maxBatch {
		return refuse.Bad("bad_payload", "an op has at most %d receipts", maxBatch)
	}
	for _, r := range x.Receipts {
		if err := c.auditRefusedPart(o, c.takeReceipt(r, o, seq)); err != nil {
			return err
		}
	}
	return nil
}

// auditRefusedPart audits the refusal of one item of a batch, which mustn't hold up the others. It returns any other
// error.
func (c *Change) auditRefusedPart(o *op.Op, err error) error {
	if refusal, refused := errors.AsType[*fusion.Error](err); refused {
		c.auditRefusedOp(o, refusal)
		return nil
	}
	return err
}

// claim ranks a batch like its first receipt that may cross a thin link. Batches are made for fast links, so this
// matters only after such a link has failed.
func (x receiptsOp) claim(o Crossing) op.Claim {
	for _, r := range x.Receipts {
		if claim := r.claim(o); claim.Class != op.Later {
			return claim
		}
	}
	return op.Claim{Class: op.Later}
}

// receiptsAgain is the resender of a batch, which is named by its message and its recipients.
func (c *Change) receiptsAgain(dest fusion.Site, name string) {
	message, numbers, _ := strings.Cut(name, " ")
	for number := range strings.FieldsSeq(numbers) {
		c.receiptAgain(dest, message+"/"+number)
	}
}
