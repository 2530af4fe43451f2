package compact

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/bits"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A rule is a way to shorten an op for a thin bearer, by leaving out what both ends know. This file has
// ruleRecorded, which takes any op from the record. The op goes from the site p.From to the site p.To.

// The same functions read and write: a bits.Packer writes the value that it is given or, if p.Reading,
// overwrites it. p.Bad says that a field was missing or didn't fit.

// payloadFormat is how ruleRecorded writes an op's payload.
type payloadFormat uint64

const (
	rawPayload  payloadFormat = 0 // unchanged, after the op's type and version
	textPayload payloadFormat = 1 // a message
	formPayload payloadFormat = 2 // a message whose text is a coded report
	mailPayload payloadFormat = 3 // a message from a home site to a terminal
)

// mail is the payload of op.MailSent, version 1.
type mail struct {
	Message  fusion.ID       `cbor:"1,keyasint"`
	From     fusion.Number   `cbor:"2,keyasint"`
	Position fusion.Number   `cbor:"3,keyasint,omitempty"`
	To       []fusion.Number `cbor:"4,keyasint"`
	Text     string          `cbor:"5,keyasint,omitempty"`
	Sign     bool            `cbor:"7,keyasint,omitempty"`
}

// milliBits is how many bits of a time in ms are sent: they cover six days before and after now.
const milliBits = 30

// mailID returns the ID that the record gives to the op that brings a message from the home site to a
// terminal.
func mailID(message fusion.ID, to fusion.Site) fusion.ID {
	sum := sha256.Sum256(append(append([]byte("op\x00"), message[:]...), "mail "+message.String()+" to "+to.Unit().String()...))
	return fusion.ID(sum[:16])
}

// recordedFields reads or writes the fields of ruleRecorded. Unlike the shorter rules, it keeps the time's
// milliseconds and allows any ID.
func (p *opCodec) recordedFields(format *payloadFormat) {
	bits.Field(p.Packer, format, 2)
	p.sequence()
	p.timestamps()
	// A usual lifetime is sent as its index in lifetimes. For any other, the mask turns the index -1 into
	// escapeCode (3), and the value follows in full.
	code := uint64(slices.Index(lifetimes[:], p.op.Lifetime)) & escapeCode
	p.Bits(&code, 2)
	if code == escapeCode {
		bits.Field(p.Packer, &p.op.Lifetime, 32)
	} else if p.Reading {
		p.op.Lifetime = lifetimes[code]
	}
	noTime := p.op.Flags&op.NoTime != 0 // the origin has no trusted clock
	p.Flag(&noTime)
	if p.Reading && noTime {
		p.op.Flags = op.NoTime
	}
	p.stringWithDefault(&p.op.By, p.By)
	p.stringWithDefault(&p.op.Exercise, "")
	p.audience()
	if *format == rawPayload {
		bits.Field(p.Packer, &p.op.Type, 6)
		bits.Field(p.Packer, &p.op.Version, 3)
	} else {
		p.messageHeader(*format)
	}
	p.opID(*format)
}

// timestamps reads or writes the op's time, and how much its hybrid logical clock (HLC) exceeds it.
func (p *opCodec) timestamps() {
	at := uint64(p.op.At) & (1<<milliBits - 1)
	p.Bits(&at, milliBits)
	if p.Reading {
		p.op.At = nearest(p.now*1000, at, milliBits) // the time closest to now with these low bits
	}
	hlcOffset := p.op.HLC - uint64(clock.At(p.op.At))
	// The offset takes the smallest of 0, 8, 16 and 64 bits that holds it. Two bits say which.
	width := uint64(0)
	for _, w := range []uint64{8, 16, 64} {
		if hlcOffset != 0 && width == 0 && (w == 64 || hlcOffset>>w == 0) {
			width = w
		}
	}
	code := uint64(slices.Index([]uint64{0, 8, 16, 64}, width)) & 3
	p.Bits(&code, 2)
	p.Bits(&hlcOffset, []int{0, 8, 16, 64}[code])
	if p.Reading {
		p.op.HLC = uint64(clock.At(p.op.At)) + hlcOffset
	}
}

// stringWithDefault reads or writes a text that usually has the same value.
func (p *opCodec) stringWithDefault(s *string, usual string) {
	same := *s == usual
	p.Flag(&same)
	if same {
		*s = usual
		return
	}
	p.Octets(s)
}

// audience reads or writes the op's sequence numbers at sites other than the destination.
func (p *opCodec) audience() {
	others := slices.DeleteFunc(slices.Clone(p.op.Audience), func(x op.Sequence) bool { return x.Site == p.To })
	hasOthers := len(others) > 0
	p.Flag(&hasOthers)
	if hasOthers {
		n := uint64(len(others))
		p.Bits(&n, 6)
		if p.Reading {
			others = make([]op.Sequence, n)
		}
		for i := range others {
			bits.Field(p.Packer, &others[i].Site, 24)
			bits.Field(p.Packer, &others[i].Seq, 40)
		}
	}
	if p.Reading {
		p.op.Audience = append(others, op.Sequence{Site: p.To, Seq: p.seq})
		slices.SortFunc(p.op.Audience, func(a, b op.Sequence) int { return int(a.Site) - int(b.Site) })
	}
}

// messageHeader reads or writes a message without its text.
func (p *opCodec) messageHeader(format payloadFormat) {
	if format == mailPayload {
		p.rawID(&p.messageID)
	}
	p.Flag(&p.msg.Sign)
	p.number(&p.msg.From)
	hasPosition := p.msg.Position != 0
	p.Flag(&hasPosition)
	if hasPosition {
		p.number(&p.msg.Position)
	}
	single := len(p.msg.To) == 1
	p.Flag(&single)
	n := uint64(1)
	if !single {
		n = uint64(len(p.msg.To))
		p.Bits(&n, 6)
	}
	if p.Reading {
		p.msg.To = make([]fusion.Number, n)
	}
	for i := range min(int(n), len(p.msg.To)) {
		p.number(&p.msg.To[i])
	}
}

// number reads or writes a unit's, group's or position's number. If it belongs to either end's home site, a
// code names that site and only the local digits follow.
func (p *opCodec) number(n *fusion.Number) {
	sites := []fusion.Site{p.To.Home(), p.From.Home()}
	code := uint64(slices.Index(sites, n.Site())) & escapeCode
	p.Bits(&code, 2)
	switch {
	case code == escapeCode:
		bits.Field(p.Packer, n, 24)
	case code > 1: // code 2 is unused
		p.Bad = true
	default:
		p.localNumber(n, sites[code])
	}
}

// opID reads or writes the op's ID, unless both ends can compute it.
func (p *opCodec) opID(format payloadFormat) {
	computed := ThinID(p.From, p.Incarnation, p.To, p.seq)
	if format == mailPayload {
		computed = mailID(p.messageID, p.To)
	}
	isComputed := p.op.ID == computed
	p.Flag(&isComputed)
	if isComputed {
		p.op.ID = computed
		return
	}
	p.rawID(&p.op.ID)
}

func (p *opCodec) rawID(id *fusion.ID) {
	for i := range id {
		bits.Field(p.Packer, &id[i], 8)
	}
}

// payloadFormats lists the formats that may fit an op's payload, the shortest first, and returns its message.
func payloadFormats(o *op.Op) (list []payloadFormat, msg message, messageID fusion.ID) {
	switch {
	case o.Version != 1: // only rawPayload fits
	case o.Type == op.MessageSent:
		if command.Unmarshal(o.Payload, &msg) == nil && msg.Text != "" {
			return []payloadFormat{formPayload, textPayload, rawPayload}, msg, messageID
		}
	case o.Type == op.MailSent:
		var m mail
		if command.Unmarshal(o.Payload, &m) == nil && m.Text != "" {
			return []payloadFormat{mailPayload, rawPayload}, message{From: m.From, Position: m.Position, To: m.To, Text: m.Text, Sign: m.Sign}, m.Message
		}
	}
	return []payloadFormat{rawPayload}, message{}, messageID
}

// completeRecorded makes an op from the fields that were read.
func (p *opCodec) completeRecorded(level fusion.Precedence, format payloadFormat, coder Coder, rest []byte) (*op.Op, error) {
	o := p.op
	o.Origin, o.Incarnation, o.Precedence = p.From, p.Incarnation, uint8(level)
	if format == rawPayload {
		o.Payload = slices.Clone(rest)
		return &o, nil
	}
	r := ruleText
	if format == formPayload {
		r = ruleTextForm
	}
	text, err := decodeText(coder, r, rest)
	if err != nil {
		return nil, err
	}
	o.Version, p.msg.Text = 1, text
	if format == mailPayload {
		o.Type = op.MailSent
		o.Payload, err = command.Marshal(&mail{Message: p.messageID, From: p.msg.From, Position: p.msg.Position, To: p.msg.To, Text: text, Sign: p.msg.Sign})
		return &o, err
	}
	o.Type = op.MessageSent
	o.Payload, err = command.Marshal(&p.msg)
	return &o, err
}

// writeRecorded encodes an op by ruleRecorded, without a tag. It returns nil if the op doesn't fit.
func (s *Sealer) writeRecorded(now time.Time, o *op.Op, format payloadFormat, msg message, messageID fusion.ID,
	ackedTo uint64) ([]byte, error) {
	p := opCodec{Context: &s.ctx, Packer: &bits.Packer{}, now: now.Unix(), ackedTo: ackedTo, op: *o, msg: msg,
		messageID: messageID, seq: o.SequenceAt(s.ctx.To)}
	p.recordedFields(&format)
	if p.Bad {
		return nil, nil
	}
	rest := o.Payload
	if format != rawPayload {
		r := ruleText
		if format == formPayload {
			r = ruleTextForm
		}
		var err error
		rest, err = encodeText(s.coder, r, msg.Text)
		if err != nil && fusion.FaultOf(err) == fusion.BadRequest {
			return nil, nil // the text doesn't fit this format
		}
		if err != nil {
			return nil, err
		}
	}
	return slices.Concat([]byte{s.ctx.head(ruleRecorded, o.Level())}, p.Data, rest), nil
}

// expandRecorded decodes what writeRecorded wrote.
func expandRecorded(ctx *Context, coder Coder, now time.Time, ackedTo uint64, level fusion.Precedence, rest []byte) (*op.Op, error) {
	p := opCodec{Context: ctx, Packer: bits.Read(rest), now: now.Unix(), ackedTo: ackedTo}
	format := rawPayload
	p.recordedFields(&format)
	payload := p.Rest()
	if p.Bad {
		return nil, fmt.Errorf("fields of a record's op")
	}
	return p.completeRecorded(level, format, coder, payload)
}
