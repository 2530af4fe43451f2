package apply

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// People sign for a message (签收) to confirm it. Over Beidou, a receipt for each would take hours. So signatures cross a
// thin link as a sum: a bitmap for a block of consecutive numbers. The full receipts follow by a fast link.

// signatureBlock is how many numbers share a signaturesOp, which then fits two short messages.
const signatureBlock = 32

// signaturesOp says who of a block has signed for a message.
type signaturesOp struct {
	Message fusion.ID     `cbor:"1,keyasint"`
	First   fusion.Number `cbor:"2,keyasint"`
	Signed  uint32        `cbor:"3,keyasint"` // a bit for each number from First on
	Ago     []uint32      `cbor:"4,keyasint"` // for each of those, the seconds before the op's time
}

func (x signaturesOp) ref() string { return fmt.Sprint("signatures ", x.Message, "/", x.First) }

func (x signaturesOp) claim(Crossing) op.Claim { return op.Claim{Class: op.Sum, Subject: x.ref()} }

// sumSignatures sends a group member's signature as part of its block, if the way to the site begins with a thin link.
// It reports whether it has done so.
func (c *Change) sumSignatures(m state.Message, latest state.Receipt, to fusion.Site) bool {
	self := c.Self().Number
	mayBeSummed := latest.State == state.Signed && m.Plea == nil && !slices.Contains(m.To, latest.Recipient)
	if !mayBeSummed || !state.ThinNeighbours(c, self).Has(state.RoutesOf(c).Next.Get(to)) ||
		!readVouched(c, tree.SetOf(to)) { // the releases that read vouched copies also read sums
		return false
	}
	x := signaturesOp{Message: m.ID, First: latest.Recipient - latest.Recipient%signatureBlock}
	for i := range fusion.Number(signatureBlock) {
		r, _ := kv.Get[state.Receipt](c, state.ReceiptKey(m.ID, x.First+i))
		if state.SetIf(&r, latest, x.First+i == latest.Recipient); r.State == state.Signed && r.Recipient.Site() == self {
			// Rounded to the earlier second, so that a signature which was voided doesn't seem to be a new one.
			ago := (max(c.At()-r.Steps[len(r.Steps)-1].At, 0) + 999) / 1000
			x.Signed, x.Ago = x.Signed|1<<i, append(x.Ago, uint32(ago))
		}
	}
	o := op.Op{ID: c.OpID("sum of " + state.ReceiptRef(latest)), Type: op.SignaturesSummed, Exercise: m.Exercise,
		Precedence: uint8(max(m.Precedence, fusion.Immediate))}
	c.Send(ledger.Letter{Op: o, About: x.ref(), Fleeting: true}, x, []fusion.Site{to})
	return true
}

func (c *Change) takeSignatures(x signaturesOp, o *op.Op, seq uint64) error {
	for i := range fusion.Number(signatureBlock) {
		if x.Signed&(1<<i) != 0 && len(x.Ago) > 0 {
			step := stepOp{State: state.Signed, At: state.Millis(o.At) - 1000*state.Millis(x.Ago[0])}
			// A signature that can't be applied yet doesn't hold up the others. Its full receipt follows anyway.
			_ = c.takeReceipt(receiptOp{Message: x.Message, Recipient: x.First + i, Steps: []stepOp{step}}, o, seq)
			x.Ago = x.Ago[1:]
		}
	}
	return nil
}

// completesSum reports whether a signature's own receipt has come after its sum, which named no user.
func (c *Change) completesSum(known state.Receipt, last stepOp, o *op.Op) bool {
	return o.Type == op.ReceiptMade && last.State == state.Signed && len(known.Steps) == 1 &&
		known.Steps[0].By == state.ForeignName("", o.Origin)
}
