package compact

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A frame is a letter or bundle, shortened for a thin bearer by leaving out what both ends know.
// The same functions read and write: a bits.Packer writes the value that it is given or, if p.Reading,
// overwrites it. p.Bad says that a field was missing or didn't fit.

// rule says what a frame leaves out. A number is never reused.
type rule uint8

const (
	ruleWholeOp     rule = 0 // any op, in its canonical form
	ruleDuty        rule = 1 // a message from Context.Station to Context.Desk
	ruleText        rule = 2 // a message from a number at the sending site to one at the receiving site
	ruleWide        rule = 3 // any message without attachments
	ruleDutyForm    rule = 4 // ruleDuty, with a coded report (a "form") instead of its text
	ruleTextForm    rule = 5 // ruleText, with such a form
	ruleAck         rule = 6 // an acknowledgement
	ruleVoid        rule = 7 // numbers that will never come
	ruleBundle      rule = 8 // a bundle between the two sites
	ruleWholeBundle rule = 9 // any bundle, encoded by RFC 9171

	ruleRecorded rule = 10 // any op from the record, for one site or several
	ruleProbe    rule = 11 // a Probe
	ruleClock    rule = 12 // a note about clocks
	ruleDense    rule = 13 // any op for one site, with its payload in the code of package dense
	// 14 marks package thin's header before a frame, and 15 a packet of package post or of a stream.
)

// Only the low bits of an op's sequence number and time are sent. The receiver restores the high bits from
// its clock and from ackedTo, the sequence number up to which it has all ops.
const (
	seqBits = 12 // of an op's number
	// The receiver's window begins this far before ackedTo, so that repeated ops decode too.
	seqBehind = 1 << 10
	seqAhead  = 1 << 11       // how far ahead the sender uses the short form
	timeBits  = 20            // of a time in seconds: they cover six days before and after now
	timeRange = 3 * 24 * 3600 // s: the sender uses the short form for times this close to now
)

// lifetimes lists the lifetimes that have a code, in seconds.
var lifetimes = [...]uint32{0, 72 * 3600, 24 * 3600}

// escapeCode is the two-bit code of a value that isn't in a list. slices.Index returns -1 for such a value,
// and -1 & escapeCode is escapeCode.
const escapeCode = 3

// message is the payload of op.MessageSent, version 1.
type message struct {
	From     fusion.Number   `cbor:"1,keyasint"`
	Position fusion.Number   `cbor:"2,keyasint,omitempty"`
	To       []fusion.Number `cbor:"3,keyasint"`
	Text     string          `cbor:"4,keyasint,omitempty"`
	Sign     bool            `cbor:"6,keyasint,omitempty"`
}

// Context is what both ends of one direction know. Both must have the same values.
type Context struct {
	From, To    fusion.Site
	Incarnation uint64 // From's incarnation
	Key         Key
	ShortTag    bool          // authentication tags have 4 octets: for links where 2³² guesses take years
	Station     fusion.Number // sender of the messages of ruleDuty, such as the terminal's own number
	Desk        fusion.Number // their recipient
	By          string        // the user in whose name they are sent
	Dense       bool          // the receiver knows ruleDense; only the sender needs this
}

func (c *Context) tagSize() int {
	if c.ShortTag {
		return 4
	}
	return 8
}

// ThinID returns the ID of an op that was written on a thin bearer. Both ends can compute it, so it isn't
// sent.
func ThinID(origin fusion.Site, incarnation uint64, dest fusion.Site, seq uint64) fusion.ID {
	b := []byte("guantong thin op/1")
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, uint32(origin)), incarnation)
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, uint32(dest)), seq)
	sum := sha256.Sum256(b)
	return fusion.ID(sum[:16])
}

// opCodec holds an op while a rule reads or writes it.
type opCodec struct {
	*Context
	*bits.Packer
	now     int64  // Unix seconds
	ackedTo uint64 // the receiver has all numbers up to this one, as far as this end knows
	op      op.Op
	msg     message
	seq     uint64

	messageID fusion.ID // the message in an op.MailSent
}

// shortFields reads or writes the fields of ruleDuty and ruleText, without the unit numbers.
func (p *opCodec) shortFields() {
	p.sequence()
	at := uint64(p.op.At/1000) & (1<<timeBits - 1)
	p.Bits(&at, timeBits)
	code := uint64(slices.Index(lifetimes[:], p.op.Lifetime)) & escapeCode
	p.Bits(&code, 2)
	p.Flag(&p.msg.Sign)
	noTime := p.op.Flags&op.NoTime != 0 // the origin has no trusted clock
	p.Flag(&noTime)
	if !p.Reading {
		return
	}
	p.op.At = nearest(p.now, at, timeBits) * 1000
	p.op.HLC = uint64(clock.At(p.op.At))
	p.op.ID = ThinID(p.From, p.Incarnation, p.To, p.seq)
	p.op.By = p.Context.By
	p.Bad = p.Bad || code >= uint64(len(lifetimes))
	if !p.Bad {
		p.op.Lifetime = lifetimes[code]
	}
	if noTime {
		p.op.Flags = op.NoTime
	}
}

// sequence reads or writes the low bits of the op's number.
func (p *opCodec) sequence() {
	low := p.seq & (1<<seqBits - 1)
	p.Bits(&low, seqBits)
	if p.Reading {
		// Take the first number with these low bits, counting from the start of the receiver's window.
		windowStart := p.ackedTo + 1 - min(p.ackedTo, seqBehind)
		p.seq = windowStart + (low-windowStart)&(1<<seqBits-1)
	}
}

// nearest returns the time closest to now that has these low bits.
func nearest(now int64, low uint64, width int) int64 {
	half := int64(1) << (width - 1)
	d := (int64(low) - now) & (2*half - 1)
	if d >= half {
		d -= 2 * half
	}
	return now + d
}

// localNumber reads or writes the four local digits of a number whose site both ends know.
func (p *opCodec) localNumber(n *fusion.Number, s fusion.Site) {
	l := uint64(n.Local())
	s = s.Home() // a field terminal uses its home site's numbers
	p.Bad = p.Bad || (!p.Reading && n.Site() != s)
	p.Bits(&l, 14)
	p.Bad = p.Bad || l >= fusion.LocalNumbers
	*n = fusion.NewNumber(s, uint16(l))
}

// addresses reads or writes sender and recipient for ruleText and ruleTextForm. The duty rules send neither,
// and take them from the Context.
func (p *opCodec) addresses(r rule) {
	if p.Reading {
		p.msg.From, p.msg.To = p.Station, []fusion.Number{p.Desk}
	}
	if len(p.msg.To) != 1 {
		p.Bad = true
		return
	}
	if r == ruleText || r == ruleTextForm {
		p.localNumber(&p.msg.From, p.From)
		p.localNumber(&p.msg.To[0], p.To)
	}
}

// wideFields reads or writes the fields of ruleWide.
func (p *opCodec) wideFields() {
	bits.Field(p.Packer, &p.seq, 40)
	at, counter := uint64(p.op.At), p.op.HLC&0xffff // the hybrid logical clock ends with a 16-bit counter
	p.Bits(&at, 44)
	p.Bits(&counter, 16)
	computedID := p.op.ID == ThinID(p.From, p.Incarnation, p.To, p.seq)
	p.Flag(&computedID)
	if !computedID {
		for i := range p.op.ID {
			bits.Field(p.Packer, &p.op.ID[i], 8)
		}
	}
	bits.Field(p.Packer, &p.op.Lifetime, 32)
	bits.Field(p.Packer, &p.op.Flags, 8)
	p.Octets(&p.op.By)
	p.Octets(&p.op.Exercise)
	p.Flag(&p.msg.Sign)
	bits.Field(p.Packer, &p.msg.From, 24)
	bits.Field(p.Packer, &p.msg.Position, 24)
	n := uint64(len(p.msg.To))
	p.Bits(&n, 4)
	if p.Reading {
		p.msg.To = make([]fusion.Number, n)
		p.op.At, p.op.HLC = int64(at), uint64(clock.At(int64(at)))|counter
		if computedID {
			p.op.ID = ThinID(p.From, p.Incarnation, p.To, p.seq)
		}
	}
	for i := range min(int(n), len(p.msg.To)) {
		bits.Field(p.Packer, &p.msg.To[i], 24)
	}
}

// messageFields reads or writes the fields of a message by its rule.
func (p *opCodec) messageFields(r rule) {
	if r == ruleWide {
		p.wideFields()
		return
	}
	p.addresses(r)
	p.shortFields()
}

// complete makes an op from the fields that were read.
func (p *opCodec) complete(level fusion.Precedence, text string) (*op.Op, error) {
	p.msg.Text = text
	payload, err := command.Marshal(&p.msg)
	if err != nil {
		return nil, err
	}
	o := p.op
	o.Origin, o.Incarnation = p.From, p.Incarnation
	o.Type, o.Version = op.MessageSent, 1
	o.Precedence, o.Payload = uint8(level), payload
	o.Audience = []op.Sequence{{Site: p.To, Seq: p.seq}}
	return &o, nil
}
