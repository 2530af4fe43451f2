package record

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Record is a letter or a note.
type Record struct {
	Content op.Content // nil for a note
	// Dest is the letter's destination. It is 0 for an op to several neighbours, whose audience names them.
	Dest      fusion.Site
	Signature []byte // the author's, if sites beyond the receiver must believe the letter
	Note      []byte // a probe, or a note about clocks

	// Only Encode reads these.
	Known  op.Known
	InFull bool // it was sent in vain before, so it relies on nothing that the receivers should know

	isNews bool // an alert's op that dropCall has shortened
}

// Context is what both ends know.
type Context struct {
	From, To fusion.Site // To is 0 for a broadcast
	// Incarnation is that of From. If it is 0, each record names its own.
	Incarnation uint64
	Acked       uint64 // the incarnation of To that an acknowledgement is about, unless it names another
	Alerts      Alerts // those of To, for Decode; nil: it has none
}

// MaxRecords limits the records that are coded together.
const MaxRecords = 64

// Encode codes records. It fails with compact.ErrTooLarge for those that a thin link can't carry.
func Encode(ctx Context, texts compact.Coder, records []Record) ([]byte, error) {
	short := make([]Record, len(records))
	for i, r := range records {
		short[i] = r.shortened(ctx)
	}
	c := &coder{Packer: &bits.Packer{}, Context: ctx, texts: texts, orders: ordersIn(short)}
	for i := range short {
		c.record(new(short[i]), i == len(short)-1)
	}
	data, err := c.writeValues()
	if err == nil && len(data) <= compact.MaxFrame {
		var back []Record
		ctx.Alerts = alertsIn(short)
		if back, err = Decode(ctx, texts, data); err == nil && slices.EqualFunc(back, short, sameRecord) {
			return data, nil
		}
	}
	return nil, fmt.Errorf("%d records in %d octets (%v): %w", len(records), len(data), err, compact.ErrTooLarge)
}

// Decode reads what Encode wrote. It leaves out a warning whose template isn't known here, and news of an alert that
// isn't, since the sender will repeat those in full.
func Decode(ctx Context, texts compact.Coder, data []byte) ([]Record, error) {
	if len(data) > compact.MaxFrame {
		return nil, compact.ErrTooLarge
	}
	c := &coder{Packer: bits.Read(data), Context: ctx, texts: texts}
	var read []*Record
	for last := false; !last && !c.Bad; {
		read = append(read, new(Record))
		last = c.record(read[len(read)-1], false)
		c.Bad = c.Bad || len(read) > MaxRecords
	}
	err := c.readValues()
	if err == nil {
		err = c.buildPayloads()
	}
	if err != nil {
		return nil, fmt.Errorf("%v: %w", err, compact.ErrMalformed)
	}
	var records []Record
	for _, r := range read {
		if o, isOp := r.Content.(*op.Op); !isOp || !(slices.Contains(c.unknown, o) || isAboutLacking(o)) {
			records = append(records, *r)
		}
	}
	return records, nil
}

func sameRecord(a, b Record) bool {
	return sameCBOR(a.Content, b.Content) && a.Dest == b.Dest && bytes.Equal(a.Signature, b.Signature) &&
		bytes.Equal(a.Note, b.Note)
}

func sameCBOR(a, b any) bool {
	x, errX := command.Marshal(a)
	y, errY := command.Marshal(b)
	return cmp.Or(errX, errY) == nil && bytes.Equal(x, y)
}

// For returns a decoded letter's content and destination, as the site self takes it. The content is nil for an op to
// several that isn't for self.
func (r Record) For(self fusion.Site) (op.Content, fusion.Site) {
	dest := cmp.Or(r.Dest, self)
	shared, isOp := r.Content.(*op.Op)
	if !isOp || r.Signature != nil {
		return r.Content, dest
	}
	o, seq := *shared, shared.SequenceAt(dest)
	if seq == 0 {
		return nil, dest
	}
	o.Audience = []op.Sequence{{Site: dest, Seq: seq}}
	o.ID = cmp.Or(o.ID, compact.ThinID(o.Origin, o.Incarnation, dest, seq))
	return &o, dest
}

// tellsState lists the ops that say how something stands, or name their own object. A site applies them the same under any ID, and recognises a
// repetition by its number, so their IDs are computed instead of sent.
var tellsState = []op.Type{op.GroupDefined, op.UnitDefined, op.ReceiptMade, op.ReceiptsMade, op.SignaturesSummed,
	op.AlertChanged, op.MatterTold, op.OrderChanged, op.NoticeSent, op.EvidenceSent, op.MessageMissed, op.ReleaseTold,
	op.NetKeyTold, op.CircularVouched, op.CircularAcked, op.VouchedReached, op.MailSent}

// shortened returns the record as Decode will return it. An op's zero ID stands for the compact.ThinID.
func (r Record) shortened(ctx Context) Record {
	original, isOp := r.Content.(*op.Op)
	if !isOp || r.Signature != nil {
		return r
	}
	o := *original
	if r.Dest != 0 { // only a signature needs the other sites' numbers
		o.Audience = []op.Sequence{{Site: r.Dest, Seq: o.SequenceAt(r.Dest)}}
	}
	direct := o.Origin == ctx.From && r.Dest == ctx.To && !o.Origin.Terminal() // a terminal waits for the outcomes of its IDs
	if (direct && slices.Contains(tellsState, o.Type)) ||
		o.ID == compact.ThinID(o.Origin, o.Incarnation, r.Dest, o.SequenceAt(r.Dest)) {
		o.ID = fusion.ID{}
	}
	if o.Type == op.CircularVouched && direct {
		dropNames(&o, r.Known)
	}
	r.isNews = o.Type == op.AlertChanged && direct && r.Known.Subject && dropCall(&o)
	r.Content = &o
	return r
}
