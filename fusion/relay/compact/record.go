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

// said is how the rule recorded writes an op's payload.
type said uint64

const (
	saidRaw  said = 0 // unchanged, after the op's type and version
	saidText said = 1 // a message
	saidForm said = 2 // a message whose text is that of a form
	saidMail said = 3 // a message from a home site to a terminal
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

// mailID returns the ID that package state gives to the op that brings a message from the home site to a
// terminal.
func mailID(message fusion.ID, to fusion.Site) fusion.ID {
	sum := sha256.Sum256(append(append([]byte("op\x00"), message[:]...), "mail "+message.String()+" to "+to.Unit().String()...))
	return fusion.ID(sum[:16])
}

// recorded reads or writes the fields of any op from the record, with a time in ms and an ID from elsewhere.
func (p *pass) recorded(how *said) {
	bits.Field(p.Packer, how, 2)
	p.sequence()
	p.stamps()
	code := uint64(slices.Index(lifetimes[:], p.op.Lifetime)) & 3
	p.Bits(&code, 2)
	if code == 3 {
		bits.Field(p.Packer, &p.op.Lifetime, 32)
	} else if p.Reading {
		p.op.Lifetime = lifetimes[code]
	}
	noTime := p.op.Flags&op.NoTime != 0
	if p.Flag(&noTime); p.Reading && noTime {
		p.op.Flags = op.NoTime
	}
	p.unless(&p.op.By, p.By)
	p.unless(&p.op.Exercise, "")
	p.audience()
	if *how == saidRaw {
		bits.Field(p.Packer, &p.op.Type, 6)
		bits.Field(p.Packer, &p.op.Version, 3)
	} else {
		p.spoken(*how)
	}
	p.identity(*how)
}

// stamps reads or writes the op's time, and how much its HLC exceeds it.
func (p *pass) stamps() {
	at := uint64(p.op.At) & (1<<milliBits - 1)
	p.Bits(&at, milliBits)
	if p.Reading {
		p.op.At = nearest(p.now*1000, at, milliBits)
	}
	beyond := p.op.HLC - uint64(clock.At(p.op.At))
	width := uint64(0)
	for _, w := range []uint64{8, 16, 64} {
		if beyond != 0 && width == 0 && (w == 64 || beyond>>w == 0) {
			width = w
		}
	}
	code := uint64(slices.Index([]uint64{0, 8, 16, 64}, width)) & 3
	p.Bits(&code, 2)
	p.Bits(&beyond, []int{0, 8, 16, 64}[code])
	if p.Reading {
		p.op.HLC = uint64(clock.At(p.op.At)) + beyond
	}
}

// unless reads or writes a text that usually has the same value.
func (p *pass) unless(s *string, usual string) {
	same := *s == usual
	if p.Flag(&same); same {
		*s = usual
		return
	}
	p.Octets(s)
}

// audience reads or writes the op's numbers at sites other than the destination.
func (p *pass) audience() {
	others := slices.DeleteFunc(slices.Clone(p.op.Audience), func(x op.Sequence) bool { return x.Site == p.To })
	more := len(others) > 0
	if p.Flag(&more); more {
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

// spoken reads or writes a message without its text.
func (p *pass) spoken(how said) {
	if how == saidMail {
		p.octets(&p.about)
	}
	p.Flag(&p.msg.Sign)
	p.number(&p.msg.From)
	position := p.msg.Position != 0
	if p.Flag(&position); position {
		p.number(&p.msg.Position)
	}
	one := len(p.msg.To) == 1
	p.Flag(&one)
	n := uint64(1)
	if !one {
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

// number reads or writes a number. Those of the two sites are shortened.
func (p *pass) number(n *fusion.Number) {
	sites := []fusion.Site{p.To.Home(), p.From.Home()}
	which := uint64(slices.Index(sites, n.Site())) & 3
	p.Bits(&which, 2)
	switch {
	case which == 3:
		bits.Field(p.Packer, n, 24)
	case which > 1:
		p.Bad = true
	default:
		p.local(n, sites[which])
	}
}

// identity reads or writes the op's ID, unless both ends can compute it.
func (p *pass) identity(how said) {
	computed := ThinID(p.From, p.Incarnation, p.To, p.seq)
	if how == saidMail {
		computed = mailID(p.about, p.To)
	}
	same := p.op.ID == computed
	if p.Flag(&same); same {
		p.op.ID = computed
		return
	}
	p.octets(&p.op.ID)
}

func (p *pass) octets(id *fusion.ID) {
	for i := range id {
		bits.Field(p.Packer, &id[i], 8)
	}
}

// manners lists how an op's payload can be written, the shortest way first, and returns the message in it.
func manners(o *op.Op) (list []said, msg message, about fusion.ID) {
	switch {
	case o.Version != 1:
	case o.Type == op.MessageSent:
		if command.Unmarshal(o.Payload, &msg) == nil && msg.Text != "" {
			return []said{saidForm, saidText, saidRaw}, msg, about
		}
	case o.Type == op.MailSent:
		var m mail
		if command.Unmarshal(o.Payload, &m) == nil && m.Text != "" {
			return []said{saidMail, saidRaw}, message{From: m.From, Position: m.Position, To: m.To, Text: m.Text, Sign: m.Sign}, m.Message
		}
	}
	return []said{saidRaw}, message{}, about
}

// completeRecorded makes an op from the fields that were read.
func (p *pass) completeRecorded(level fusion.Precedence, how said, coder Coder, rest []byte) (*op.Op, error) {
	o := p.op
	o.Origin, o.Incarnation, o.Precedence = p.From, p.Incarnation, uint8(level)
	if how == saidRaw {
		o.Payload = slices.Clone(rest)
		return &o, nil
	}
	r := text
	if how == saidForm {
		r = textForm
	}
	words, err := read(coder, r, rest)
	if err != nil {
		return nil, err
	}
	o.Version, p.msg.Text = 1, words
	if how == saidMail {
		o.Type = op.MailSent
		o.Payload, err = command.Marshal(&mail{Message: p.about, From: p.msg.From, Position: p.msg.Position, To: p.msg.To, Text: words, Sign: p.msg.Sign})
		return &o, err
	}
	o.Type = op.MessageSent
	o.Payload, err = command.Marshal(&p.msg)
	return &o, err
}

// writeRecorded encodes an op by the rule recorded, without a tag. It returns nil if the op doesn't fit.
func (s *Sealer) writeRecorded(now time.Time, o *op.Op, how said, msg message, about fusion.ID, whole uint64) ([]byte, error) {
	p := pass{Context: &s.ctx, Packer: &bits.Packer{}, now: now.Unix(), whole: whole, op: *o, msg: msg, about: about, seq: o.SequenceAt(s.ctx.To)}
	p.recorded(&how)
	if p.Bad {
		return nil, nil
	}
	rest := o.Payload
	if how != saidRaw {
		r := text
		if how == saidForm {
			r = textForm
		}
		var err error
		if rest, err = write(s.coder, r, msg.Text); err != nil && fusion.FaultOf(err) == fusion.BadRequest {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
	}
	return slices.Concat([]byte{s.ctx.head(recorded, o.Level())}, p.Data, rest), nil
}

// expandRecorded decodes what writeRecorded wrote.
func expandRecorded(ctx *Context, coder Coder, now time.Time, whole uint64, level fusion.Precedence, rest []byte) (*op.Op, error) {
	p := pass{Context: ctx, Packer: bits.Read(rest), now: now.Unix(), whole: whole}
	how := saidRaw
	p.recorded(&how)
	payload := p.Rest()
	if p.Bad {
		return nil, fmt.Errorf("fields of a record's op")
	}
	return p.completeRecorded(level, how, coder, payload)
}
