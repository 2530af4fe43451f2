package state

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// signatureBlock is how many neighbouring numbers share a signaturesOp, which then fits two short messages.
const signatureBlock = 32

// signaturesOp says who of a block has signed a message. A receipt for each would take a card for hours.
type signaturesOp struct {
	Message fusion.ID     `cbor:"1,keyasint"`
	First   fusion.Number `cbor:"2,keyasint"`
	Signed  uint32        `cbor:"3,keyasint"` // a bit for each number from First on
	Ago     []uint32      `cbor:"4,keyasint"` // for each of those, the seconds before the op's time
}

func (x signaturesOp) ref() string { return fmt.Sprint("signatures ", x.Message, "/", x.First) }

func (x signaturesOp) claim(crossing) op.Claim { return op.Claim{Class: op.Sum, Subject: x.ref()} }

// sumSignatures sends a signature in a group as part of its block, if a thin link comes first. It reports whether
// it has done so.
func (c *change) sumSignatures(m Message, latest Receipt, to fusion.Site) bool {
	self := c.self().Number
	if latest.State != Signed || m.Plea != nil || slices.Contains(m.To, latest.Recipient) ||
		!thinNeighbours(c, self).Has(routesOf(c).Next.Get(to)) || !readVouched(c, tree.SetOf(to)) {
		return false
	}
	x := signaturesOp{Message: m.ID, First: latest.Recipient - latest.Recipient%signatureBlock}
	for i := range fusion.Number(signatureBlock) {
		r, _ := kv.Get[Receipt](c, receiptKey(m.ID, x.First+i))
		if setIf(&r, latest, x.First+i == latest.Recipient); r.State == Signed && r.Recipient.Site() == self {
			// Rounded to the earlier second, so that a signature which was voided doesn't seem to be a new one.
			ago := (max(c.at()-r.Steps[len(r.Steps)-1].At, 0) + 999) / 1000
			x.Signed, x.Ago = x.Signed|1<<i, append(x.Ago, uint32(ago))
		}
	}
	o := op.Op{ID: c.opID("sum of " + receiptRef(latest)), Type: op.SignaturesSummed, Exercise: m.Exercise,
		Precedence: uint8(max(m.Precedence, fusion.Immediate))}
	c.send(ledger.Letter{Op: o, About: x.ref(), Fleeting: true}, x, []fusion.Site{to})
	return true
}

func (c *change) takeSignatures(x signaturesOp, o *op.Op, seq uint64) error {
	for i := range fusion.Number(signatureBlock) {
		if x.Signed&(1<<i) != 0 && len(x.Ago) > 0 {
			step := stepOp{State: Signed, At: Millis(o.At) - 1000*Millis(x.Ago[0])}
			// One that can't be taken now doesn't hold up the others. Its own receipt follows.
			_ = c.takeReceipt(receiptOp{Message: x.Message, Recipient: x.First + i, Steps: []stepOp{step}}, o, seq)
			x.Ago = x.Ago[1:]
		}
	}
	return nil
}

// completesSum reports whether a signature's own receipt has come after its sum, which named no user.
func (c *change) completesSum(known Receipt, last stepOp, o *op.Op) bool {
	return o.Type == op.ReceiptMade && last.State == Signed && len(known.Steps) == 1 &&
		known.Steps[0].By == foreignName("", o.Origin)
}
