package state

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

var receiptNames = [...]string{Accepted: "accepted", Delivered: "delivered", Read: "read", Signed: "signed"}

// Valid reports whether s is one of the four states.
func (s ReceiptState) Valid() bool { return s >= Accepted && s <= Signed }

// String returns the state's name.
func (s ReceiptState) String() string {
	if !s.Valid() {
		return fmt.Sprintf("receipt(%d)", uint8(s))
	}
	return receiptNames[s]
}

// MarshalText writes the state's name.
func (s ReceiptState) MarshalText() ([]byte, error) {
	if !s.Valid() {
		return nil, fmt.Errorf("state: no receipt state %d", uint8(s))
	}
	return []byte(s.String()), nil
}

// UnmarshalText reads the state's name.
func (s *ReceiptState) UnmarshalText(text []byte) error {
	for i, name := range receiptNames {
		if i > 0 && name == string(text) {
			*s = ReceiptState(i)
			return nil
		}
	}
	return fmt.Errorf("%.20q is no state of a receipt: use delivered, read or signed", text)
}

// receiptsOp has the receipts of several of its sender's people for one message.
type receiptsOp struct {
	Receipts []receiptOp `cbor:"1,keyasint"`
}

func receiptBatchesKey() kv.Key { return tTree.Named("K") } // message → batch of its recipients

// batchReceipt keeps a group member's receipt for the next batch, and reports whether it has done so. Thin links have
// their own sums, and the writer of a plea waits for each reader.
func (c *change) batchReceipt(m Message, r Receipt, home fusion.Site) bool {
	toMany := slices.ContainsFunc(m.To, func(to fusion.Number) bool { return hasManySites(c, to) })
	if !toMany || m.Plea != nil || m.Unclear != nil || slices.Contains(m.To, r.Recipient) ||
		!routesOf(c).Fast.Has(home) || listedPast03(c, tree.SetOf(home)).Empty() {
		return false
	}
	gather(c, receiptBatchesKey().ID(m.ID), r.Recipient, c.sendReceiptBatch)
	return true
}

func (c *change) sendReceiptBatch(k kv.Key, recipients []fusion.Number) {
	ifExists(c, tMessage.OfID(k.LastID()), func(m Message) { c.sendReceipts(m, recipients) })
}

// sendReceipts sends the receipts as they are now, so "delivered" and "signed" of one person may go as one.
func (c *change) sendReceipts(m Message, recipients []fusion.Number) {
	recipients = slices.Compact(slices.Sorted(slices.Values(recipients)))
	var x receiptsOp
	about := "receipts " + m.ID.String()
	for _, n := range recipients {
		ifExists(c, receiptKey(m.ID, n), func(r Receipt) {
			x.Receipts, about = append(x.Receipts, receiptPayload(r)), about+" "+n.String()
		})
	}
	if home := []fusion.Site{m.From.Site()}; len(x.Receipts) > 0 {
		c.tellUnits(recipients, home)
		o := op.Op{ID: c.opID(about), Type: op.ReceiptsMade, Precedence: receiptLevel(m), Exercise: m.Exercise}
		c.send(ledger.Letter{Op: o, About: about}, x, home)
	}
}

func (c *change) takeReceipts(x receiptsOp, o *op.Op, seq uint64) error {
	if len(x.Receipts) > maxBatch {
		return bad("bad_payload", "an op has at most %d receipts", maxBatch)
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
func (c *change) auditRefusedPart(o *op.Op, err error) error {
	if refusal, refused := errors.AsType[*fusion.Error](err); refused {
		c.auditRefusedOp(o, refusal)
		return nil
	}
	return err
}

// A batch meets a thin link only if a fast one has failed since it was made.
func (x receiptsOp) claim(o crossing) op.Claim {
	for _, r := range x.Receipts {
		if claim := r.claim(o); claim.Class != op.Later {
			return claim
		}
	}
	return op.Claim{Class: op.Later}
}

// receiptsAgain is the resender of a batch, which is named by its message and its recipients.
func (c *change) receiptsAgain(dest fusion.Site, name string) {
	message, numbers, _ := strings.Cut(name, " ")
	for number := range strings.FieldsSeq(numbers) {
		c.receiptAgain(dest, message+"/"+number)
	}
}
